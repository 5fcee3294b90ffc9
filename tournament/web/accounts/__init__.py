"""Account pages for signing up, signing in, resetting a password and editing a profile.

Start with `views.py`. Validation and rate limiting are in `forms.py`.
"""
