"""The confirmation pages for deleting a tournament or a course.

Their URLs are in the `tournaments` and `course` namespaces.
"""
