"""Pages for downloading one's personal data and deleting one's account.

Start with `views.py`. The export and the deletion are implemented in `classroom/privacy/`.
"""
