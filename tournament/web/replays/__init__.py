"""The page for watching a tournament match, and downloads of its replay and GIF.

Start with `match_views.py` for the page, or `views.py` for the downloads.
"""
