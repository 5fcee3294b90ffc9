"""Downloading and importing a course file, on the page of the course's game."""
