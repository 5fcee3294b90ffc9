"""Pages for creating, configuring and joining courses, and for managing their people.

Start with `urls.py`, which lists the site-wide URLs and the URLs within a course separately.
"""
