"""Animated GIFs and stills of tournament matches, rendered in the background from replays.

Start with `gif_rendering.py`, which queues and renders the GIFs.
"""
