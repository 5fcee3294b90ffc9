"""The guide's name for `read_drawing`, with which programs read an agent's debug drawings."""

from pacman_engine.teams.debug_draw import read_drawing

__all__ = ["read_drawing"]
