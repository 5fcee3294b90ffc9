"""Courses, and the enrolments that give users a role in them.

Start with `models.py`. `enrolment.py` has the rules for joining a course and changing roles.
"""
