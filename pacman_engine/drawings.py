"""The released name of `pacman_engine.debug_draw`, kept for programs that import it."""

from pacman_engine.debug_draw import read_drawing

__all__ = ["read_drawing"]
