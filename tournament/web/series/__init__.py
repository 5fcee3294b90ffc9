"""Pages for managing a series, which runs tournaments automatically on a schedule, and the calendar
feed.

The scheduling is in `tournament.classroom.series`. Start with `views.py`.
"""
