"""The master's side of a BOINC project: converts PyMW tasks into workunits and delivers their
outcomes.

Start with `submission` for the creation of workunits and `assimilation` for their outcomes.
"""
