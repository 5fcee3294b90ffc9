"""Pages for importing a download, uploading on behalf of a team, and the course's activity log.

Start with `views.py`. The logic is in `tournament/classroom/submission_import/`.
"""
