"""Views for volunteers, and for the instructors who oversee them.

Start with `volunteer.py`. The endpoints that BOINC clients call are in `tournament.web.boinc`.
"""
