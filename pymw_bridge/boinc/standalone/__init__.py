"""A self-contained BOINC project that is stored in a folder and served without the Django site.

Start with `project` for the folder layout and `routes` for the URLs.
"""
