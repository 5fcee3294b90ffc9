"""Recurring series of scheduled tournaments, and the calendar feed of submission deadlines.

Start with `models.Series`, and then read `services`, which creates each run. The stored names
differ: `Series.nights` are its runs, and `Tournament.night` is a run's date.
"""
