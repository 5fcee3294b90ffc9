"""The gradebook: every student's grades under all of a course's gradings, and a weighted total.

Start with `table`. It reads stored grades only and never calculates one from match results.
"""
