"""Extra time: its form, its list and its actions, for a tournament's tab and a student's page.

Extra time for one tournament is stored as an extension, and for every deadline as an accommodation.
"""
