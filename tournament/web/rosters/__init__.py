"""The page where instructors import a course roster from a file or pasted text.

Parsing and importing are in `classroom.tables` and `classroom.rosters`. Start with `views.py`.
"""
