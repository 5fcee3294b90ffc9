"""`game.Directions` and `game.Actions`: the names of the actions, and helpers for moving."""

from __future__ import annotations

from collections.abc import ItemsView
from typing import TYPE_CHECKING, Any

from pacman_engine.agent_api.aliases import SnakeCaseAliases
from pacman_engine.agent_api.grid import Grid

if TYPE_CHECKING:
    from pacman_engine.agent_api.agent_states import Configuration

Vector = tuple[float, float]
_FULL_SPEED = 1.0


class Directions:
    """The five actions as plain strings.

    `LEFT`, `RIGHT` and `REVERSE` map each direction to the direction after that turn.
    """

    NORTH = "North"
    SOUTH = "South"
    EAST = "East"
    WEST = "West"
    STOP = "Stop"

    LEFT = {NORTH: WEST, SOUTH: EAST, EAST: NORTH, WEST: SOUTH, STOP: STOP}
    RIGHT = {WEST: NORTH, EAST: SOUTH, NORTH: EAST, SOUTH: WEST, STOP: STOP}
    REVERSE = {NORTH: SOUTH, SOUTH: NORTH, EAST: WEST, WEST: EAST, STOP: STOP}


class Actions(SnakeCaseAliases):
    """Static helpers for working with actions and movement vectors."""

    _directions: dict[str, tuple[int, int]] = {
        Directions.NORTH: (0, 1),
        Directions.SOUTH: (0, -1),
        Directions.EAST: (1, 0),
        Directions.WEST: (-1, 0),
        Directions.STOP: (0, 0),
    }
    _vectors: dict[str, Vector] = {
        name: (dx + 0.0, dy + 0.0) for name, (dx, dy) in _directions.items()
    }
    _directionsAsList: ItemsView[str, tuple[int, int]] = _directions.items()
    TOLERANCE = 0.001

    @staticmethod
    def reverseDirection(action: Any) -> Any:
        """Return the opposite direction. "Stop" and unknown actions are returned unchanged."""
        return Directions.REVERSE.get(action, action)

    @staticmethod
    def vectorToDirection(vector: Vector) -> str:
        """Return the direction of the vector `(dx, dy)`.

        A non-zero `dy` takes precedence over `dx`.
        """
        dx, dy = vector
        if dy:
            return Directions.NORTH if dy > 0 else Directions.SOUTH
        if dx:
            return Directions.WEST if dx < 0 else Directions.EAST
        return Directions.STOP

    @staticmethod
    def directionToVector(direction: str, speed: float = _FULL_SPEED) -> Vector:
        """Return the vector `(dx, dy)` for a direction, scaled by `speed`.

        Raises `KeyError` for an unknown direction.
        """
        if speed is _FULL_SPEED:
            return Actions._vectors[direction]
        dx, dy = Actions._directions[direction]
        return dx * speed, dy * speed

    @staticmethod
    def getPossibleActions(config: Configuration, walls: Grid) -> list[str]:
        """Return the actions that do not lead into a wall.

        An agent that is between two cells can only continue straight on.
        """
        way = walls.way(config.pos) if type(walls) is Grid else None
        if way is not None:
            return way[2][:]
        x, y = config.pos
        x_int, y_int = int(x + 0.5), int(y + 0.5)
        if abs(x - x_int) + abs(y - y_int) > Actions.TOLERANCE:
            return [config.getDirection()]
        columns = walls.data if type(walls) is Grid else walls
        here = columns[x_int]
        return [
            name
            for name, (dx, dy) in Actions._directionsAsList
            if not (columns[x_int + dx] if dx else here)[y_int + dy]
        ]

    @staticmethod
    def getLegalNeighbors(position: Vector, walls: Grid) -> list[tuple[int, int]]:
        """Return the open cells North, South, East and West of `position`, then the cell itself."""
        way = walls.way(position) if type(walls) is Grid else None
        if way is not None:
            return way[3][:]
        x, y = position
        x_int, y_int = int(x + 0.5), int(y + 0.5)
        cells = [(x_int + dx, y_int + dy) for _, (dx, dy) in Actions._directionsAsList]
        return [
            (x, y)
            for x, y in cells
            if 0 <= x < walls.width and 0 <= y < walls.height and not walls[x][y]
        ]

    @staticmethod
    def getSuccessor(position: Vector, action: str) -> Vector:
        """Return the position reached by taking `action` from `position`, as floats."""
        dx, dy = Actions._vectors[action]
        x, y = position
        return x + dx, y + dy
