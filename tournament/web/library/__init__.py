"""The pages on which students read and download a course's library.

Start with `views.py`. Staff replace the library on the page of the course's game.
"""
