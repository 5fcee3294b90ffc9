"""The database's references to the file store.

Start with `references.py`, the registry of the columns that name stored files. `models.py` records
the files that `manage.py prune` may delete.
"""
