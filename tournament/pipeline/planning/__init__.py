"""Turning a draft tournament into jobs, which fixes everything that determines its results.

Start reading at `start`, which fixes the entrants and the runtime. `pairing` then chooses the
opponents, and `job_creation` stores the jobs.
"""
