"""The instructor's dashboard, and emails to the teams or students on one of its lists.

Start with `views.py`. `progress.py` sorts the teams into the lists that `filters.py` defines.
"""
