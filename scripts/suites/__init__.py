"""Runs the checks and tests as suites, and does not repeat a pass whose inputs are identical.

`definitions.py` reads `tests/suites.toml`, `inputs.py` hashes what a suite can read, `records.py`
stores passes and durations, and `processes.py` runs the suites.

Task runners such as doit and make cannot do this for us: they neither hide undeclared files from a
task, nor run only the missing stages of a task in one process.
"""
