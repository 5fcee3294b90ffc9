"""Reading students' uploads and running their code safely as teams in a match.

Start with `interface.py` (the `Team` protocol that the referee calls) and `backends.py` (where the
code runs). `upload/` unpacks a submission, `loader/` imports it, `runners/` executes it, and
`diagnosis/` explains its errors.
"""
