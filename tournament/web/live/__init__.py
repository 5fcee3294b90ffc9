"""Live feeds, which deliver all changing parts of a page in one response.

Start with `middleware.py`, which answers spectators from the shared copies in `copies.py`.
`fragments.py` renders the content, and `access.py` decides who may have a copy.
"""
