"""Notifications to users, shown on the site and optionally sent by email.

Start with `services.py`, which creates notifications. `result_notifications.py` and
`deadline_reminders.py` decide when teams are notified and compose the text. `announcements.py` and
`staff_messages.py` handle the text that the staff write to students.
"""
