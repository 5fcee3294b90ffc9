"""The `textDisplay` module that agents import: displays that print game states or show nothing."""

from __future__ import annotations

from typing import Any

from pacman_engine.agent_api.aliases import SnakeCaseAliases, add_snake_names

DRAW_EVERY = 1
SLEEP_TIME = 0
DISPLAY_MOVES = False
QUIET = False


class NullGraphics(SnakeCaseAliases):
    """A display that ignores all updates."""

    def initialize(self, state: Any, isBlue: bool = False) -> None:
        """Ignore the start of a game."""

    def update(self, state: Any) -> None:
        """Ignore the new state."""

    def checkNullDisplay(self) -> bool:
        """Return True, because this display shows nothing."""
        return True

    def pause(self) -> None:
        """Return immediately without pausing."""

    def draw(self, state: Any) -> None:
        """Print the state."""
        print(state)

    def updateDistributions(self, dist: Any) -> None:
        """Ignore the agents' position distributions."""

    def finish(self) -> None:
        """Ignore the end of a game."""


class PacmanGraphics(NullGraphics):
    """A display that prints every state as text."""

    def __init__(self, speed: float | None = None) -> None:
        self.speed = speed

    def update(self, state: Any) -> None:
        """Print the state."""
        self.draw(state)

    def checkNullDisplay(self) -> bool:
        """Return False, because this display produces output."""
        return False


del annotations
add_snake_names(globals())
