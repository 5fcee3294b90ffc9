"""The master process's job handling: claiming jobs, running them and storing their results.

Start reading at `dispatcher`, which contains the main loop and calls the other modules.
"""
