"""Tournaments, their jobs and matches, and the rules for deadlines, entrants and visibility.

Start with `models/tournament.py` and `states.py`. The code that plans and runs tournaments is in
`tournament.pipeline`.
"""
