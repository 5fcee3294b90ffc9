"""The `backup` and `restore` commands.

Start with `creation.py` and `restoration.py`. `archive.py` and `manifest.py` define the file
format, and `guard.py` keeps the site's other processes away from a database that is being restored.
`schedule.py` says when the master process starts the backup in `nightly.py`.
"""
