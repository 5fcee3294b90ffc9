"""Pages for defining gradings and for releasing and exporting grades.

The grades are calculated in `tournament.classroom.grades`. Start with `views.py`.
"""
