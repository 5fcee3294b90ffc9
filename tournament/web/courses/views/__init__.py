"""Views for courses and their people. Start with `courses.py`, which creates and lists courses."""
