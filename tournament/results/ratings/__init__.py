"""Statistical ratings of submissions and teams, fitted to all rated matches of a course.

Start with `recompute.py`, the background work that updates the ratings. `bradley_terry.py` contains
the mathematics, and pages read the results through `leaderboard.py` and `selectors.py`.
"""
