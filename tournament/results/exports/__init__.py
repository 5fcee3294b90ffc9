"""Downloadable tables of results and participants, in CSV, JSON and Excel format.

Start with `tables.py`, which defines the tables and writes the files. `rows.py` has the types
that describe the columns of any export.
"""
