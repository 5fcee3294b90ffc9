"""Corrections to a course's record of people: tournament participants and duplicate accounts.

`participants` changes who took part for a team. For duplicate accounts, start with `merge_plan`,
which compares the two accounts, and then read `merging`.
"""
