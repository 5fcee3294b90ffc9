"""Cached tables of the legal actions and open neighbours of each cell in a layout."""

from __future__ import annotations

from functools import lru_cache
from typing import Any

from pacman_engine.layout import STEPS, Cell, numbered_cells

Neighbourhood = tuple[Cell, tuple[bool, ...], list[str], list[Cell]]
"""The tuple `(cell, wall flags, legal actions, open cells)` for one cell.

The wall flags and open cells are in the order North, South, East, West, the cell itself. Copy the
lists before passing them to agent code.
"""


LOOKUP_ERRORS = (LookupError, TypeError, ValueError, ArithmeticError)
"""Exceptions that a `NeighbourTable` look-up can raise, since students may pass any value as a
cell.
"""


class NeighbourTable(dict[Any, Neighbourhood]):
    """A dict that computes the legal actions and open neighbours of a cell on first access.

    The keys are `(x, y)` cells, and `(1.0, 2.0)` finds the same entry as `(1, 2)`. Looking up a
    position between cells, on the outer wall or outside the layout raises `KeyError`.
    """

    def __init__(self, walls: int, width: int, height: int) -> None:
        super().__init__()
        self._walls, self._width, self._height = walls, width, height

    def __missing__(self, position: Any) -> Neighbourhood:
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
def neighbour_table(walls: int, width: int, height: int) -> NeighbourTable:
    """Return a dict that maps each cell to its legal actions and open neighbours.

    `walls` has one bit per cell, which is set if the cell is a wall. The result is cached per
    process.
    """
    return NeighbourTable(walls, width, height)
