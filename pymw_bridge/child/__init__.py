"""Code that runs inside the worker processes of the local PyMW interfaces.

Start with `main`, the worker's main loop, and `wire`, the message format. These modules import as
little as possible, because a new process for each task must start within milliseconds.
"""
