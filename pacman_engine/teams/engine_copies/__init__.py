"""Recognising the rules of the contest engines that students hand in with their teams.

The files are untrusted and often Python 2, so they are read as text and never parsed or run.
`outline` splits a file, `signs` finds the rules of one copy, and `summary` reports on a class.
"""
