"""Read-only queries behind the volunteer pages.

Start with `own_hosts.py` for a volunteer's own pages, or `staff.py` for the instructors' pages.
"""
