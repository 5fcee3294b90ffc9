"""User accounts, name validation and sign-in rate limits.

Start with `models.py`. The rules in `names.py` also apply to the names of teams, courses and
tournaments.
"""
