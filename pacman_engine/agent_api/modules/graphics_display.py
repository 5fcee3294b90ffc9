"""Stub of `captureGraphicsDisplay` and `graphicsDisplay` that draws nothing and needs
no tkinter.
"""

from __future__ import annotations

from typing import Any

from pacman_engine.agent_api.aliases import add_snake_names
from pacman_engine.agent_api.modules.text_display import NullGraphics


class PacmanGraphics(NullGraphics):
    """Stub of the Berkeley contest's game window. It draws nothing."""

    def __init__(self, *options: Any, **more: Any) -> None:
        self.currentState: Any = None

    def debugDraw(self, cells: Any, color: Any, clear: bool = False) -> None:
        """Do nothing, because there is no window to draw in."""

    def clearDebug(self) -> None:
        """Do nothing, because there is no window to clear."""

    def drawExpandedCells(self, cells: Any) -> None:
        """Do nothing, because there is no window to draw in."""


class FirstPersonPacmanGraphics(PacmanGraphics):
    """Stub of the Berkeley contest's first-person game window. It draws nothing."""


def add(x: Any, y: Any) -> Any:
    """Return the sum of the two-dimensional vectors `x` and `y`."""
    return x[0] + y[0], x[1] + y[1]


del annotations
add_snake_names(globals())
