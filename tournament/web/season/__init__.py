"""The season table of a repeating tournament, and the pages behind its cells.

Start with `views.py`, then read `table.py`.
"""
