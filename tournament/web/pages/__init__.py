"""Site-wide pages that belong to no single feature, such as the home page and downloads.

Start with `home.py`. The URL patterns for these views are in `tournament/urls.py`.
"""
