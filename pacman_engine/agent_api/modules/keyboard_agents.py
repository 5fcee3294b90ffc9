"""Stub of the `keyboardAgents` module. Tournaments have no keyboard, so these agents never move."""

from __future__ import annotations

from typing import Any

from pacman_engine.agent_api.aliases import add_snake_names
from pacman_engine.agent_api.capture_agent import Agent
from pacman_engine.agent_api.directions import Directions


class KeyboardAgent(Agent):
    """Stub of the keyboard-controlled agent. It never moves."""

    WEST_KEY, EAST_KEY, NORTH_KEY, SOUTH_KEY, STOP_KEY = "a", "d", "w", "s", "q"

    def __init__(self, index: int = 0) -> None:
        super().__init__(index)
        self.lastMove = Directions.STOP
        self.keys: list[str] = []

    def getAction(self, state: Any) -> str:
        """Always return "Stop"."""
        return Directions.STOP


class KeyboardAgent2(KeyboardAgent):
    """Stub of the second player's keyboard-controlled agent. It never moves."""

    WEST_KEY, EAST_KEY, NORTH_KEY, SOUTH_KEY, STOP_KEY = "j", "l", "i", "k", "u"


del annotations
add_snake_names(globals())
