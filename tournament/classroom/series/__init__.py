"""Recurring series of scheduled tournaments, and the calendar feed of submission deadlines.

Start with `models.Series`, and then read `services`, which creates each tournament. The models call
one tournament of a series a `night`.
"""
