"""The `run` command, which plays a tournament from a download of submissions without a site.

The command uses the site's own pipeline on a private SQLite database. Start with `cli.py`, which
runs before Django is set up, and continue with `steps.py`.
"""
