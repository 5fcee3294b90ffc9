"""Playing the queued trial matches, from the master process.

Start with `runner`. `capacity` decides how many matches may run, `order` decides which, and `tasks`
turns a match into a PyMW task and its result into stored files.
"""
