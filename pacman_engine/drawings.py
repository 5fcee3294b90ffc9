"""Re-exports `read_drawing` from `pacman_engine.teams.debug_draw`, for backward compatibility."""

from pacman_engine.teams.debug_draw import read_drawing

__all__ = ["read_drawing"]
