"""The page that previews and releases a tournament's results and grades.

The logic is in `tournament.classroom.release`.
"""
