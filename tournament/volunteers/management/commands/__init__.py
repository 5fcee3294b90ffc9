"""The `manage.py boinc_release` command, which publishes the volunteer app."""
