"""Pages for importing submissions downloaded from a learning platform, and uploading for a team.

Start with `views.py`. The logic is in `tournament/classroom/submission_import/`.
"""
