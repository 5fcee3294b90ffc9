"""Layout data and cached look-up tables shared by an observed game state and its successors."""

from __future__ import annotations

from functools import lru_cache
from typing import Any

from pacman_engine.agent_api.agent_states import Configuration
from pacman_engine.agent_api.boards import Layout
from pacman_engine.agent_api.directions import Directions
from pacman_engine.agent_api.grid import Grid, columns_of
from pacman_engine.agent_api.neighbours import (
    LOOKUP_ERRORS,
    Neighbourhood,
    NeighbourTable,
    neighbour_table,
)
from pacman_engine.layout import Cell, numbered_cells
from pacman_engine.layout import Layout as CoreLayout


class Place:
    """Layout data shared by an observed game state and all its successors.

    - `core` is the game engine's layout.
    - `board` is the `Layout` object that agents see. It is created on demand.
    - `cells[x][y]` is the cached tuple `(x, y)`. An extra last column contains None, so that
      looking up an out-of-sight agent's placeholder coordinates gives None.
    - `floats[x][y]` is the cached tuple `(float(x), float(y))`.
    """

    __slots__ = ("board", "cells", "columns", "core", "floats", "starts", "ways")

    def __init__(self, core: CoreLayout) -> None:
        self.core = core
        self.columns, self.ways, self.cells, self.floats = _tables(core)
        self.starts: list[Configuration] | None = None
        self.board: Layout | None = None

    def fresh(self) -> Place:
        """Return a copy that shares the read-only tables but no objects that agent code
        can modify.
        """
        new = Place.__new__(Place)
        new.core, new.columns, new.ways = self.core, self.columns, self.ways
        new.cells, new.floats = self.cells, self.floats
        new.board = new.starts = None
        return new

    def __reduce__(self) -> tuple[Any, ...]:
        return _place_again, (self.core, self.board, self.starts)

    def layout(self) -> Layout:
        """Return the agent API's `Layout`, which a state shares with all its successors."""
        if self.board is None:
            self.board = Layout.of(self.core)
        return self.board

    def make_starts(self) -> list[Configuration]:
        """Create and store the agents' start configurations, which a state shares with its
        successors.
        """
        self.starts = [Configuration(cell, Directions.STOP) for cell in self.core.starts]
        return self.starts

    def way(self, position: Any) -> Neighbourhood | None:
        """Return the cached legal actions and open neighbours of a position.

        Return None if the position is between cells or on the border. Also return None if agent
        code has added or removed a wall next to the position.
        """
        if self.board is not None:
            walls = self.board._walls
            if walls is not None and walls._columns is not None:
                return walls.way(position)
        try:
            return self.ways[position]
        except LOOKUP_ERRORS:
            return None

    def written_walls(self) -> Grid | None:
        """Return the wall grid if agent code may have modified the walls, otherwise None.

        The walls count as possibly modified once a column has been accessed, as in `walls[x]`.
        """
        if self.board is not None and self.board.walls_exposed():
            return self.board.walls
        return None


def _place_again(
    core: CoreLayout, board: Layout | None, starts: list[Configuration] | None
) -> Place:
    place = Place(core)
    place.board, place.starts = board, starts
    return place


_Tables = tuple[
    list[list[bool]], NeighbourTable, list[list[Cell | None]], list[list[tuple[float, float]]]
]


@lru_cache(maxsize=16)
def _tables(core: CoreLayout) -> _Tables:
    """Return four cached look-up tables for a layout:

    - the walls, as a list of booleans for each column
    - the legal actions and open neighbours of each cell
    - the tuple `(x, y)` for each cell, indexed as `[x][y]`
    - the same tuples with float coordinates

    The tables must not be modified or passed to agent code.
    """
    width, height = core.width, core.height
    numbered: list[Any] = numbered_cells(width, height)
    columns = [numbered[x * height : (x + 1) * height] for x in range(width)]
    return (
        columns_of(core.walls, width, height),
        neighbour_table(core.walls, width, height),
        [*columns, [None] * height],  # A hidden agent is at (-1, -1).
        [[(x + 0.0, y + 0.0) for x, y in column] for column in columns],
    )
