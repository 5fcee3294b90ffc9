"""Pages for reading, posting and editing a course's announcements. Start with `views.py`."""
