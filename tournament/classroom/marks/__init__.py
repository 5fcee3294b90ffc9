"""Marking schemes, which turn a team's results into marks. This package uses no database.

Start with `scheme.py`: a grade is a sum of parts, and each part looks up a measure in a table.
`calculation.py` applies a scheme and explains the outcome, `problems.py` validates it, and
`document.py` converts it to and from the form that files, the API and the database share.
"""
