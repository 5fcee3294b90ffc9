"""The master's side of a BOINC project, which turns tasks into workunits and delivers outcomes.

Start with `submission` for the creation of workunits and `assimilation` for their outcomes.
"""
