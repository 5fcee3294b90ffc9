"""Detection of work that makes no progress, for the instructor's pages, `doctor` and monitoring.

Work counts as stalled when its last progress is too long ago. Whether the responsible process is
still running affects only the advice that is shown. Start with `report.py`, which collects the
stalls that the other modules detect.
"""
