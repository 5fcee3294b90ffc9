"""The parts of `manage.py demo`, which plays a complete tournament between sample teams.

The demo creates accounts, teams and submissions through the same code as a real course. Start
reading at `management/commands/demo.py`, which calls these modules in order.
"""
