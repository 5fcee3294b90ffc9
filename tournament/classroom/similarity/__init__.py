"""Code similarity between a tournament's submissions and with reference solutions.

Start with `comparison`. The algorithm is in `fingerprints` and `groups`, and `background` decides
where it runs.
"""
