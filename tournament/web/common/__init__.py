"""Decorators, middleware, form fields and template helpers that the site's views share.

Start with `access.py` for permission checks and `current_course.py` for the course that a request
refers to. Most views use both.
"""
