"""Pages where a team requests practice matches or compares two of its submissions.

The matches are run by `tournament.classroom.practice`. Start with `views.py`.
"""
