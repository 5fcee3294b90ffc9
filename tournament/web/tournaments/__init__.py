"""Pages for viewing and managing tournaments and their jobs.

Start with `urls.py`, then read `views/pages.py` for the tabs of a tournament and `views/manage.py`
for the instructors' actions.
"""
