"""What is open around each cell of a board: tables behind legal actions and neighbours."""

from __future__ import annotations

from functools import lru_cache
from typing import Any

from pacman_engine.layout import STEPS, Cell, numbered_cells

Way = tuple[Cell, tuple[bool, ...], list[str], list[Cell]]
"""A cell; whether there is a wall North, South, East, West of it and on it; the actions and the
cells, itself last, that are open. The lists are to be copied before they are handed out."""


UNKNOWN_WAY = (LookupError, TypeError, ValueError, ArithmeticError)
"""What a look-up raises for what is no cell inside the border: students ask with anything."""


class Ways(dict[Any, Way]):
    """The way of each cell inside the border, made when first asked for; KeyError for all others.

    Positions as floats find the same.
    """

    def __init__(self, walls: int, width: int, height: int) -> None:
        super().__init__()
        self._walls, self._width, self._height = walls, width, height

    def __missing__(self, position: Any) -> Way:
        x, y = int(position[0]), int(position[1])
        inside = 0 < x < self._width - 1 and 0 < y < self._height - 1
        if (x, y) != position or not inside:
            raise KeyError(position)
        cells = numbered_cells(self._width, self._height)
        around = [(x + dx) * self._height + y + dy for dx, dy in STEPS.values()]
        walls = tuple([bool(self._walls >> number & 1) for number in around])
        actions = [a for a, wall in zip(STEPS, walls, strict=True) if not wall]
        open_cells = [cells[n] for n, wall in zip(around, walls, strict=True) if not wall]
        way = self[cells[around[-1]]] = cells[around[-1]], walls, actions, open_cells
        return way


@lru_cache(maxsize=16)
def ways_of(walls: int, width: int, height: int) -> Ways:
    """The ways of a board by its walls (bitboard), shared within the process."""
    return Ways(walls, width, height)
