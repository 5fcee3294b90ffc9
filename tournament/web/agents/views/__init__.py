"""Views for teams, invitations, submissions and trial matches.

Start with `team.py`, which renders the *My team* page that most other views redirect to.
"""
