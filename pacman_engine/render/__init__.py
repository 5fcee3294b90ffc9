"""Renders matches as animated GIFs and PNG stills. All graphics are drawn in code.

Start with `animation`, which has `render_gif` and `render_still`. `frame` renders a single state.
"""

from __future__ import annotations

from pacman_engine.render.animation import render_gif, render_still
from pacman_engine.render.frame import render_frame

__all__ = ["render_frame", "render_gif", "render_still"]
