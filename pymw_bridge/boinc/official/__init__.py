"""Runs PyMW tasks on an external project that uses the official BOINC server, through its web API.

In this package, a *job* is a BOINC workunit and a *copy* is a BOINC result. Start with `client` for
the API, then read `submit`, `polling` and `outcome_collector` for the life cycle of a task.
"""
