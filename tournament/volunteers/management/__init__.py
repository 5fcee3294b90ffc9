"""Django's required parent package for the command in `commands/`."""
