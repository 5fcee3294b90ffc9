"""Tournament standings, computed from the results of jobs.

Start with `points.py` for the scoring rules, then read `selectors.py`, through which pages get the
standings. `columns.py` describes their columns, and `models.py` holds the stored totals of finished
tournaments.
"""
