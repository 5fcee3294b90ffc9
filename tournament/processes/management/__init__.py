"""Django's required parent package for the site's `manage.py` commands, which are in `commands`."""
