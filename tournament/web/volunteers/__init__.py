"""Pages where volunteers attach their computers through BOINC, and where instructors oversee them.

Start with `views/volunteer.py`. The endpoints that BOINC clients call are in
`tournament.web.boinc`.
"""
