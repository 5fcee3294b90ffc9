"""Pages for viewing, adding and downloading a course's layouts.

Start with `views.py`. `svg.py` renders the previews.
"""
