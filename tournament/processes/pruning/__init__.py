"""Freeing disk space: the `prune` command, which the master process also runs periodically.

Start with `sweep.py`. `plan.py` decides which stored files may be deleted, and explains why that is
safe.
"""
