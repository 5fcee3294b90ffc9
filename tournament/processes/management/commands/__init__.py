"""The site's `manage.py` commands, one per module.

Start with `up.py`, which runs the `web`, `worker` and `master` commands together.
"""
