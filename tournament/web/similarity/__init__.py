"""Staff pages that show which teams submitted similar code to a tournament.

The comparison is computed in `tournament.classroom.similarity`. Start with `views.py`.
"""
