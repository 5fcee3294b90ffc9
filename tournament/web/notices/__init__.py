"""Pages for a user's notifications (called notices in the code) and for email delivery.

Start with `views.py`. Unsubscribing and the list of undelivered emails are in `email_views.py`.
"""
