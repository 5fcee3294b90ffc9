"""Detection of work that makes no progress, for the instructor's pages and `doctor`.

A stall is judged by the time since the last progress. Heartbeats only choose the advice.
"""
