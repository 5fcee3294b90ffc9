"""Code similarity between a tournament's submissions, and export of their source code.

Start with `sources`, which loads and compares the submissions. The algorithm is in `fingerprints`
and `groups`.
"""
