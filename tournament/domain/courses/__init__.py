"""Courses, and who is what in them."""
