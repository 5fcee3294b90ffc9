"""Pages for importing a download, and for uploading on behalf of a team.

Start with `views.py`. The logic is in `tournament/classroom/submission_import/`.
"""
