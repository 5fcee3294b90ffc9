"""Shortest-path distances between all cells of a layout, computed on demand.

The distances from one cell to all cells are packed into one large integer, which has a *lane* of
one or two bytes per cell. Each round of a breadth-first search adds 1 to the lanes of all cells not
yet reached. Each lane therefore ends up holding its cell's distance.

A cell needs no search if a search has already been run from each of its neighbours. Its distance to
any other cell is one more than that of the closest neighbour. On a chessboard, all neighbours of a
white cell are black, so searching from the black cells is enough.

Computed distances are cached for the life of the process.
"""

from __future__ import annotations

import sys
from array import array
from collections.abc import Callable, Sequence
from functools import lru_cache, reduce
from operator import itemgetter

from pacman_engine.layout import Cell, Layout, bit_numbers, numbered_cells

UNREACHABLE = sys.maxsize
"""The distance between two floor cells that are not connected."""

Row = dict[Cell, int]


class MazeDistances(dict[Cell, Row]):
    """Lazy table in which `distances[a][b]` is the shortest path length between two cells.

    The table is symmetric, with 0 on the diagonal and `UNREACHABLE` where there is no path. Each
    row is computed on first use. Coordinates may be floats. Looking up a wall or a cell outside the
    layout raises `KeyError`.
    """

    def __init__(self, walls: int, width: int, height: int) -> None:
        super().__init__()
        self.floor = _floor_cells(walls, width, height)
        columns, rows = _extent(self.floor)
        self._stride = len(rows) + 1  # a spare lane stops steps from wrapping to the next column
        self._lanes = len(columns) * self._stride
        numbers = [(x - columns.start) * self._stride + y - rows.start for x, y in self.floor]
        self._number = dict(zip(self.floor, numbers, strict=True))
        self._pick = _picker(numbers)
        self._blank: Row = dict.fromkeys(self.floor, 0)
        self._use_lanes_of(1)

    def _use_lanes_of(self, size: int) -> None:
        self._size = size
        self._one = {cell: 1 << 8 * size * number for cell, number in self._number.items()}
        self._free = sum(self._one.values())
        self._searched: dict[Cell, int] = {}

    def __missing__(self, cell: Cell) -> Row:
        start = self._one[cell]
        lanes, unreached = self._by_neighbours(cell), 0
        if lanes is None:
            lanes, unreached = self._search(start)
            if not unreached:
                self._searched[cell] = lanes
        row = self._blank.copy()  # faster than growing a new dictionary
        row.update(zip(self.floor, self._read(lanes), strict=False))
        if unreached:
            row.update((c, UNREACHABLE) for c in self.floor if unreached & self._one[c])
        self[cell] = row
        return row

    def _by_neighbours(self, cell: Cell) -> int | None:
        """Return the distances from `cell` to all cells, packed into one integer, without a search.

        They are derived from the distances of the adjacent floor cells. Returns None unless a
        breadth-first search has been run from each adjacent cell and reached the whole floor.
        """
        x, y = cell
        beside = ((x, y + 1), (x, y - 1), (x + 1, y), (x - 1, y))
        neighbours = [other for other in beside if other in self._one]
        lanes = [self._searched[other] for other in neighbours if other in self._searched]
        if not lanes or len(lanes) < len(neighbours):
            return None
        return reduce(self._least, lanes) + self._free - 2 * self._one[cell]

    def _least(self, one: int, other: int) -> int:
        """Return the element-wise minimum of two distance arrays, each packed into one integer.

        The highest bit of every element (lane) must be 0.
        """
        high = 8 * self._size - 1
        borrows = ((one | self._free << high) - other) & (self._free << high)
        larger = borrows - (borrows >> high)
        return one ^ ((one ^ other) & larger)

    def _search(self, start: int) -> tuple[int, int]:
        """Return the packed distances from `start`, and a bit mask of the unreached cells."""
        up, side = 8 * self._size, 8 * self._size * self._stride
        frontier, unseen, total = start, self._free ^ start, 0
        for _ in range(1 << up - 1):  # the most that fits in a lane without its highest bit
            total += unseen
            frontier = (
                frontier << up | frontier >> up | frontier << side | frontier >> side
            ) & unseen
            if not frontier:
                return total, unseen
            unseen ^= frontier
        return self._search_wider(start)

    def _search_wider(self, start: int) -> tuple[int, int]:
        """Switch to two bytes per distance because one overflowed, and search again."""
        cell = next(cell for cell, one in self._one.items() if one == start)
        self._use_lanes_of(2)
        return self._search(self._one[cell])

    def _read(self, lanes: int) -> tuple[int, ...]:
        """Unpack `lanes` into one distance per floor cell, in the order of `self.floor`."""
        values: bytes | array[int] = lanes.to_bytes(self._lanes * self._size, "little")
        if self._size == 2:
            values = array("H", values)
            if sys.byteorder == "big":
                values.byteswap()
        return self._pick(values)

    def complete(self) -> MazeDistances:
        """Compute all missing rows of the distance table and return `self`."""
        for cell in sorted(self.floor, key=lambda cell: sum(cell) % 2):
            self[cell]
        return self


def _picker(numbers: list[int]) -> Callable[[Sequence[int]], tuple[int, ...]]:
    """Return a function that extracts the items at these indices from a sequence as a tuple."""
    if len(numbers) > 1:
        return itemgetter(*numbers)
    return lambda values: tuple(values[number] for number in numbers)


def _floor_cells(walls: int, width: int, height: int) -> list[Cell]:
    free = ~walls & ((1 << width * height) - 1)
    cells = numbered_cells(width, height)
    return [cells[number] for number in bit_numbers(free)]


def _extent(floor: list[Cell]) -> tuple[range, range]:
    """Return the column range and row range of the bounding box of the floor cells."""
    columns, rows = zip(*floor, strict=True) if floor else ((0,), (0,))
    return range(min(columns), max(columns) + 1), range(min(rows), max(rows) + 1)


@lru_cache(maxsize=16)
def distances_of(walls: int, width: int, height: int) -> MazeDistances:
    """Return the cached distance table for a maze whose walls are given as a bitboard."""
    return MazeDistances(walls, width, height)


def maze_distances(layout: Layout) -> MazeDistances:
    """Return the cached distance table for a layout."""
    return distances_of(layout.walls, layout.width, layout.height)
