"""Pages for viewing, adding and downloading a course's layouts (the maps that matches are played
on).

Start with `views.py`. `svg.py` renders the previews.
"""
