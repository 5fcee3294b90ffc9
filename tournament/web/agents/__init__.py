"""Pages for teams and their submissions, and the instructor's overview of both.

A submission is one upload of a team's code and is stored in the `Agent` model. Start with
`views/team.py` for the *My team* page and `views/uploads.py` for submitting.
"""
