"""Downloadable tables of results and participants, in CSV, JSON and Excel format.

Start with `tables.py`, which defines the tables and writes the files.
"""
