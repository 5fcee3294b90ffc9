"""Data derived from stored match results: standings, ratings, GIFs, notifications and exports.

This layer depends only on `domain` and `core`, and `pipeline` calls it when results change. Start
with `standings/points.py` for the scoring rules, then read `totals.py`, which stores the outcome of
a finished tournament.
"""
