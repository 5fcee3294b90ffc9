"""A course's game: its rules, match length, time limits, layouts and library.

`selectors.py` reads it. A tournament has its own copy, which gets no updates once it has started.
"""
