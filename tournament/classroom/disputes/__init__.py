"""Disputes: a team questions a match, the server re-runs it, and an instructor can rule on it.

Start with `services`. In the database, a dispute is a `Contest` and the app label is `contests`.
"""
