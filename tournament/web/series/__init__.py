"""Pages for managing a series of scheduled tournaments, and the calendar feed.

The scheduling is in `tournament.classroom.series`. Start with `views.py`.
"""
