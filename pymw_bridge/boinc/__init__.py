"""A BOINC project server in Python, which lets unmodified BOINC clients compute PyMW tasks.

Start with `rows` for the data model, `scheduler.handler` for client requests, and `tasks` for the
conversion of tasks into workunits. `official` is an alternative that submits tasks to an external
project running the official BOINC server.
"""
