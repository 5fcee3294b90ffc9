"""Pages for disputing the result of a match and for instructors' rulings.

The logic is in `tournament.classroom.disputes`. Start with `views.py`.
"""
