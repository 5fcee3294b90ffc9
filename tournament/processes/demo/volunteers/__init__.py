"""`make demo-volunteers`, which plays the demo tournament on two real BOINC clients.

The demo has its own data folder and settings, which `__main__.py` sets before Django starts. It is
therefore not a management command. Start reading at `command.py`.
"""
