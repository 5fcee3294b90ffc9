"""Views for tournaments and their jobs.

Start with `pages.py` for the tabs that visitors read, or `manage.py` for the instructors' actions.
"""
