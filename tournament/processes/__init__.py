"""The site's entry points: management commands and the long-running processes that they start.

This is the top layer, so no other package of the site imports it. Start with
`management/commands/up.py`, which runs the web server, the background worker and the master.
`master.py` sets up match scheduling, and `startup.py` registers all background work.
"""
