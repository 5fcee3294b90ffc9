"""Workflows for running a course: rosters, teams, sign-in, practice, disputes and grades.

Each subpackage covers one feature, and its pages are in `tournament.web`. Start with
`courses.lifecycle`, which creates and archives courses, and then read `teams.membership`.
"""
