"""`game.Configuration` and `game.AgentState`: the position and status of one agent."""

from __future__ import annotations

from typing import Any

from pacman_engine.agent_api.aliases import SnakeCaseAliases
from pacman_engine.agent_api.directions import Actions, Directions, Vector

Position = tuple[Any, Any]


class Configuration(SnakeCaseAliases):
    """An agent's position and the direction of its last move. Both attributes are writable."""

    __slots__ = ("__dict__", "__weakref__", "direction", "pos")

    def __init__(self, pos: Position, direction: str) -> None:
        self.pos = pos
        self.direction = direction

    def getPosition(self) -> Position:
        """Return `(x, y)`. The coordinates are integers at the start and floats after a move."""
        return self.pos

    def getDirection(self) -> str:
        """Return the direction of the agent's last move, or "Stop" if it has not moved."""
        return self.direction

    def isInteger(self) -> bool:
        """Return True if the position is exactly on a grid cell."""
        x, y = self.pos
        return bool(x == int(x) and y == int(y))

    def generateSuccessor(self, vector: Vector) -> Configuration:
        """Return the configuration after moving by `vector`. A zero vector keeps the direction."""
        x, y = self.pos
        dx, dy = vector
        direction = Actions.vectorToDirection(vector)
        if direction == Directions.STOP:
            direction = self.direction
        return Configuration((x + dx, y + dy), direction)

    def __eq__(self, other: Any) -> bool:
        if other is None:
            return False
        return bool(self.pos == other.pos and self.direction == other.direction)

    def __hash__(self) -> int:
        return hash((self.pos, self.direction))

    def __str__(self) -> str:
        return f"(x,y)={self.pos}, {self.direction}"


class AgentState(SnakeCaseAliases):
    """The state of one agent: its position, role, scared timer and food counts.

    `configuration` is None while the agent is out of sight. All attributes are writable.
    """

    __slots__ = (
        "__dict__",
        "__weakref__",
        "configuration",
        "isPacman",
        "numCarrying",
        "numReturned",
        "scaredTimer",
        "start",
    )

    configuration: Configuration | None

    def __init__(self, startConfiguration: Configuration, isPacman: bool) -> None:
        self.start = startConfiguration
        self.configuration = startConfiguration
        self.isPacman = isPacman
        self.scaredTimer = 0
        self.numCarrying = 0
        self.numReturned = 0

    def getPosition(self) -> Position | None:
        """Return `(x, y)`, or None if the agent is out of sight."""
        configuration = self.configuration
        return None if configuration is None else configuration.pos

    def getDirection(self) -> str:
        """Return the agent's direction. Raises `AttributeError` if the agent is out of sight."""
        return self.configuration.getDirection()  # type: ignore[union-attr]

    def copy(self) -> AgentState:
        """Return a shallow copy that shares the `Configuration` objects with the original."""
        state = AgentState(self.start, self.isPacman)
        state.configuration = self.configuration
        state.scaredTimer = self.scaredTimer
        state.numCarrying = self.numCarrying
        state.numReturned = self.numReturned
        return state

    def __eq__(self, other: Any) -> bool:
        if other is None:
            return False
        same_place = self.configuration == other.configuration
        return bool(same_place and self.scaredTimer == other.scaredTimer)

    def __hash__(self) -> int:
        return hash((self.configuration, self.scaredTimer))

    def __str__(self) -> str:
        return f"{'Pacman' if self.isPacman else 'Ghost'}: {self.configuration}"
