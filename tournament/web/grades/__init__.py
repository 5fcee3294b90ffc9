"""Pages for defining gradings and for publishing and exporting grades.

The grades are calculated in `tournament.classroom.grades`. Start with `views.py`.
"""
