"""Layouts (maps) available to a course: the built-in ones and those that instructors add.

`selectors.py` looks layouts up, and `services.py` adds and removes them.
"""
