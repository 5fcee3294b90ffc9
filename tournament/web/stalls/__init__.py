"""Detection of work that makes no progress, for the instructor's pages and the `doctor` command.

Work counts as stalled based on the time since its last progress. Heartbeats only determine which
advice is shown. Start with `report.py`, which collects the stalls that the other modules detect.
"""
