"""Matches outside tournaments: trial matches, practice and the comparison of two submissions.

Start with `plan`, which chooses a submission's next trial match, and `matches`, which plays it.
"""
