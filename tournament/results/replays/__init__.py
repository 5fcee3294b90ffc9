"""Animated GIFs and stills of tournament matches, rendered in the background from replays.

Start with `services.py`, which queues and renders the GIFs.
"""
