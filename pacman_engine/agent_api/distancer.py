"""The maze distance classes and functions of the students' `distanceCalculator` module."""

from __future__ import annotations

from typing import Any

from pacman_engine.agent_api.aliases import SnakeCaseAliases
from pacman_engine.agent_api.boards import Layout
from pacman_engine.agent_api.plane import manhattanDistance
from pacman_engine.distances import MazeDistances, distances_of

Position = tuple[Any, Any]
PairDistances = dict[tuple[Position, Position], int]

NO_DISTANCE = 100000
"""The distance that the function `getDistanceOnGrid` returns for an unknown pair of cells."""


def _maze_distances_of(layout: Layout) -> MazeDistances:
    return distances_of(layout.walls.bits(), layout.width, layout.height)


class Distancer(SnakeCaseAliases):
    """Distance look-ups for one layout.

    Distances are Manhattan distances until `getMazeDistances()` is called, and shortest-path
    distances afterwards.
    """

    def __init__(self, layout: Layout, default: int = 10000) -> None:
        self.default = default
        self.layout = layout
        self.dc = DistanceCalculator(layout, self, default)
        self._rows: MazeDistances | dict[Any, Any] = {}
        self._ready = False
        self._pairs: PairDistances | None = None

    def __setattr__(self, name: str, value: Any) -> None:
        super().__setattr__(name, value)
        if name in ("_rows", "getDistance"):
            self._near: Any = self._rows if self._can_bypass_get_distance() else {}

    def _can_bypass_get_distance(self) -> bool:
        """Return True if `getDistance` is not overridden.

        Callers may then save time by reading distances directly from the precomputed table.
        """
        return getattr(self.getDistance, "__func__", None) is Distancer.getDistance

    def getMazeDistances(self) -> None:
        """Switch from Manhattan distances to maze distances.

        All distancers in the process with the same walls share one distance table.
        """
        self.dc.run()

    def use(self, rows: MazeDistances) -> None:
        """Use `rows` as the table of maze distances."""
        self._rows, self._pairs = rows, None
        self._ready = True

    def isReadyForMazeDistance(self) -> bool:
        """Return True if `getDistance` returns maze distances and not Manhattan distances."""
        return self._ready

    @property
    def _distances(self) -> PairDistances | None:
        """The dict `{(cell1, cell2): distance}` for every ordered pair of floor cells.

        The value is None until maze distances are enabled. Once this property has been read or set,
        all look-ups use the dict.
        """
        if self._pairs is None and isinstance(self._rows, MazeDistances):
            self._distances = _pairs(self._rows)
        return self._pairs

    @_distances.setter
    def _distances(self, pairs: PairDistances | None) -> None:
        self._pairs, self._rows = pairs, {}
        self._ready = pairs is not None

    def getDistance(self, pos1: Position, pos2: Position) -> Any:
        """Return the length of the shortest path between two positions.

        The result is an int, or a float if either position is between cells. Raises `Exception` for
        a position that is not on the floor.
        """
        rows: Any = self._rows
        try:
            return rows.lengths[pos1][rows.numbers[pos2]]
        except KeyError, TypeError, AttributeError:
            pass  # Usually `pos1` is new.
        try:
            return rows.between(pos1, pos2)
        except KeyError, TypeError, AttributeError:
            return self._unusual_distance(pos1, pos2)

    def _unusual_distance(self, pos1: Position, pos2: Position) -> Any:
        if not self._ready:
            return manhattanDistance(pos1, pos2)
        if isInt(pos1) and isInt(pos2):
            return self.getDistanceOnGrid(pos1, pos2)
        between = [
            self.getDistanceOnGrid(cell1, cell2) + snap1 + snap2
            for cell1, snap1 in getGrids2D(pos1)
            for cell2, snap2 in getGrids2D(pos2)
        ]
        return min(self.default, *between)

    def getDistanceOnGrid(self, pos1: Position, pos2: Position) -> int:
        """Return the maze distance between two cells.

        Raises `Exception` unless both are floor cells.
        """
        try:
            if isinstance(self._rows, MazeDistances):
                return self._rows.between(pos1, pos2)
            return (self._pairs or {})[pos1, pos2]
        except KeyError:
            raise Exception(f"Positions not in grid: {(pos1, pos2)}") from None


class DistanceCalculator(SnakeCaseAliases):
    """The helper that computes maze distances for a `Distancer`, available as `distancer.dc`."""

    def __init__(self, layout: Layout, distancer: Distancer, default: int = 10000) -> None:
        self.layout = layout
        self.distancer = distancer
        self.default = default

    def run(self) -> None:
        """Compute the layout's maze distances and pass them to the distancer."""
        self.distancer.use(_maze_distances_of(self.layout))


def _pairs(rows: MazeDistances) -> PairDistances:
    rows.complete()
    return {(a, b): distance for a, row in rows.items() for b, distance in row.items()}


def computeDistances(layout: Layout) -> PairDistances:
    """Return `{(cell1, cell2): distance}` for every ordered pair of floor cells."""
    return _pairs(_maze_distances_of(layout))


def getDistanceOnGrid(distances: PairDistances, pos1: Position, pos2: Position) -> int:
    """Look up two cells in a result of `computeDistances()`. Return 100000 if the pair
    is missing.
    """
    return distances.get((pos1, pos2), NO_DISTANCE)


def isInt(pos: Position) -> bool:
    """Return True if both coordinates are whole numbers."""
    x, y = pos
    return bool(x == int(x) and y == int(y))


def getGrids2D(pos: Position) -> list[tuple[tuple[int, int], float]]:
    """Return `(cell, Manhattan distance)` for each of the up to four cells that surround `pos`."""
    x, y = pos
    return [
        ((cell_x, cell_y), snap_x + snap_y)
        for cell_x, snap_x in getGrids1D(x)
        for cell_y, snap_y in getGrids1D(y)
    ]


def getGrids1D(x: float) -> list[tuple[int, float]]:
    """Return `(integer, distance to x)` for the integers on either side of `x`, or for `x` if
    whole.
    """
    whole = int(x)
    if x == whole:
        return [(whole, 0)]
    return [(whole, x - whole), (whole + 1, whole + 1 - x)]
