"""Permanently deleting a tournament or an archived course.

Start with `tables.py`, which lists the rows that belong to a tournament or a course.
`tournaments.py` deletes a tournament in one transaction. `courses.py` hides a course in one
transaction, and the master process then removes its rows in batches.

This package deletes only rows. It releases their files, which pruning then deletes unless another
row needs them.
"""
