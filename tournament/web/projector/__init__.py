"""The projector view, which presents a finished tournament to a lecture hall.

`document.py` builds its data, for the site and for the static report. The slides are in
`static/js/projector/`, and `pipeline/reveal.py` passes their progress on to students.
"""
