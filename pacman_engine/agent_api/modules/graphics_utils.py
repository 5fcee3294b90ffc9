"""Stub of the `graphicsUtils` module with only the colour conversion functions."""

from __future__ import annotations

from pacman_engine.agent_api.aliases import add_snake_names


def formatColor(r: float, g: float, b: float) -> str:
    """Convert red, green and blue values from 0 to 1 to a `#rrggbb` string."""
    return "#" + "".join(f"{int(part * 255):02x}" for part in (r, g, b))


def colorToVector(color: str) -> list[float]:
    """Convert a `#rrggbb` string to a list of red, green and blue values from 0 to 1."""
    return [int(color[place : place + 2], 16) / 256.0 for place in (1, 3, 5)]


del annotations
add_snake_names(globals())
