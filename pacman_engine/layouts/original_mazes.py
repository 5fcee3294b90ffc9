"""A generator that gives the same mazes as the original contest's, seed for seed.

The order of the random draws is part of the result. All draws are built on `random()` and
`getrandbits()`, because `randint` and `shuffle` may change with Python. Rows are counted from the
top, as in layout text.
"""

from __future__ import annotations

import math
from bisect import bisect_right
from itertools import product
from random import Random

from pacman_engine.layouts.maze_names import Dialect

_WALL, _EMPTY, _DOT, _CAPSULE = "% .o"
_LANE_THRESHOLDS, _LANE_COUNTS = (0.5, 0.7, 0.9), (1, 0, 2, 3)
_FIRST_DOORS, _MAX_SHRINK = 3, 0.65
_CORNER_ROWS, _CORNER_COLUMNS = 5, 6
_CAPSULES_PER_SIDE = 2

Grid = list[list[str]]


def generate_original(seed: int, dialect: Dialect) -> str:
    """Return the layout text for a positive seed."""
    draws = _Draws(seed, dialect.is_python_2)
    square = _Square(dialect.side, draws, min(_MAX_SHRINK, 0.5 + 0.1 * draws.normal()))
    if dialect.has_unused_draw:
        draws.below(3)
    lanes = _LANE_COUNTS[bisect_right(_LANE_THRESHOLDS, draws.unit())]
    square.build_lanes(lanes)
    square.divide(range(dialect.side), range(2 * lanes, dialect.side), _FIRST_DOORS, vertical=True)

    board = _Board(square.cells, draws, left=2 * lanes + 1)
    board.fill_dead_ends()
    board.fill_dead_ends()  # A dot closes its cell, so this goes one step further.
    board.place_starts()
    board.scatter(_CAPSULE, _CAPSULES_PER_SIDE, last_column=dialect.side - 1)
    board.scatter(_DOT, dialect.dots // 2 - board.count(_DOT) // 2, last_column=dialect.side)
    return "\n".join(map("".join, board.cells))


class _Draws:
    def __init__(self, seed: int, is_python_2: bool) -> None:
        twister = Random(seed)  # noqa: S311 - the original's sequence is the point
        self.unit, self._bits, self._is_python_2 = twister.random, twister.getrandbits, is_python_2

    def below(self, limit: int) -> int:
        if self._is_python_2:
            return int(limit * self.unit())
        while (value := self._bits(limit.bit_length())) >= limit:
            pass
        return value

    def between(self, first: int, last: int) -> int:
        return first + self.below(last - first + 1)

    def normal(self) -> float:
        angle = math.tau * self.unit()
        return math.cos(angle) * math.sqrt(-2 * math.log(1 - self.unit()))

    def shuffle(self, items: list[tuple[int, int]]) -> None:
        for at in range(len(items) - 1, 0, -1):
            other = self.below(at + 1)
            items[at], items[other] = items[other], items[at]


class _Square:
    """The walls of the left half, without the border."""

    def __init__(self, side: int, draws: _Draws, shrink: float) -> None:
        self.cells: Grid = [[_EMPTY] * side for _ in range(side)]
        self._span, self._draws, self._shrink = range(side), draws, shrink

    def build_lanes(self, lanes: int) -> None:
        for lane in range(lanes):
            for row in self._span[:-1] if lane % 2 else self._span[1:]:
                self.cells[row][2 * lane + 1] = _WALL

    def divide(self, rows: range, columns: range, doors: float, *, vertical: bool) -> None:
        if len(columns if vertical else rows) < 3:
            vertical = not vertical
        across, along = (columns, rows) if vertical else (rows, columns)
        if len(across) < 3:
            return
        offset = 1 + self._draws.below(len(across) - 2)
        extended = range(along.start - 1, along.stop + 1)
        before, *line, after = (
            (at, across[offset]) if vertical else (across[offset], at) for at in extended
        )
        line = line[self._is_open(*before) : len(line) - self._is_open(*after)]
        if len(line) <= doors:
            return
        self._draws.shuffle(line)
        for row, column in line[round(doors) :]:
            self.cells[row][column] = _WALL
        for part in (across[:offset], across[offset + 1 :]):
            area = (rows, part) if vertical else (part, columns)
            self.divide(*area, max(1, doors * self._shrink), vertical=not vertical)

    def _is_open(self, row: int, column: int) -> bool:
        return row in self._span and column in self._span and self.cells[row][column] != _WALL


class _Board:
    """The whole maze. Each item is placed in the left half and copied, rotated, to the right.

    Dots and capsules go no further left than column `left`.
    """

    def __init__(self, square: Grid, draws: _Draws, left: int) -> None:
        self._side, self._draws, self._left = len(square), draws, left
        border = [_WALL] * (2 * self._side + 2)
        inside = (
            [_WALL, *own, *reversed(twin), _WALL]
            for own, twin in zip(square, reversed(square), strict=True)
        )
        self.cells: Grid = [border, *inside, border.copy()]

    def count(self, item: str) -> int:
        return sum(row.count(item) for row in self.cells)

    def fill_dead_ends(self) -> None:
        cells = product(range(1, self._side + 1), range(self._left, self._side))
        for cell in [one for one in cells if self._is_free(*one) and self._exits(*one) == 1]:
            self._put(*cell, _DOT, _DOT)

    def place_starts(self) -> None:
        self._put(self._side, 1, "3", "4")
        self._put(self._side - 1, 1, "1", "2")

    def scatter(self, item: str, pairs: int, *, last_column: int) -> None:
        while pairs > 0:
            row = self._draws.between(1, self._side + 1)
            column = self._draws.between(self._left, last_column)
            if column <= self._side - 2 and self._is_free(row, column):
                self._put(row, column, item, item)
                pairs -= 1

    def _put(self, row: int, column: int, own: str, twin: str) -> None:
        self.cells[row][column], self.cells[-1 - row][-1 - column] = own, twin

    def _is_free(self, row: int, column: int) -> bool:
        is_in_corner = row >= len(self.cells) - _CORNER_ROWS and column < _CORNER_COLUMNS
        return self.cells[row][column] == _EMPTY and not is_in_corner

    def _exits(self, row: int, column: int) -> int:
        steps = ((-1, 0), (1, 0), (0, -1), (0, 1))
        return sum(self.cells[row + down][column + right] == _EMPTY for down, right in steps)
