"""The board of an observation and its successors, with tables of it that are made once."""

from __future__ import annotations

from functools import lru_cache
from typing import Any

from pacman_engine.agent_api.agent_states import Configuration
from pacman_engine.agent_api.boards import Layout
from pacman_engine.agent_api.directions import Directions
from pacman_engine.agent_api.grid import Grid, columns_of
from pacman_engine.agent_api.neighbours import UNKNOWN_WAY, Way, Ways, ways_of
from pacman_engine.layout import Cell, numbered_cells
from pacman_engine.layout import Layout as CoreLayout


class Place:
    """The board of one observation and its successors: the core's, and the student's view of it.

    `cells[x][y]` is that cell, None for an agent that is not seen; `floats` has the same as floats.
    """

    __slots__ = ("board", "cells", "columns", "core", "floats", "starts", "ways")

    def __init__(self, core: CoreLayout) -> None:
        self.core = core
        self.columns, self.ways, self.cells, self.floats = _tables(core)
        self.starts: list[Configuration] | None = None
        self.board: Layout | None = None

    def fresh(self) -> Place:
        """The same board, of which nobody has seen anything yet."""
        new = Place.__new__(Place)
        new.core, new.columns, new.ways = self.core, self.columns, self.ways
        new.cells, new.floats = self.cells, self.floats
        new.board = new.starts = None
        return new

    def __reduce__(self) -> tuple[Any, ...]:
        return _place_again, (self.core, self.board, self.starts)

    def layout(self) -> Layout:
        """The student's layout; one object for an observation and all its successors."""
        if self.board is None:
            self.board = Layout.of(self.core)
        return self.board

    def make_starts(self) -> list[Configuration]:
        """Where the agents start: the same objects for an observation and all its successors."""
        self.starts = [Configuration(cell, Directions.STOP) for cell in self.core.starts]
        return self.starts

    def way(self, position: Any) -> Way | None:
        """What is open around a position, as `Grid.way` says it, by the student's walls if any."""
        if self.board is not None:
            walls = self.board._walls
            if walls is not None and walls._columns is not None:
                return walls.way(position)
        try:
            return self.ways[position]
        except UNKNOWN_WAY:
            return None

    def written_walls(self) -> Grid | None:
        """The walls, if somebody may have written to them."""
        if self.board is not None and self.board.walls_exposed():
            return self.board.walls
        return None


def _place_again(
    core: CoreLayout, board: Layout | None, starts: list[Configuration] | None
) -> Place:
    place = Place(core)
    place.board, place.starts = board, starts
    return place


_Tables = tuple[list[list[bool]], Ways, list[list[Cell | None]], list[list[tuple[float, float]]]]


@lru_cache(maxsize=16)
def _tables(core: CoreLayout) -> _Tables:
    """For reading only: none of these is ever handed out."""
    width, height = core.width, core.height
    numbered: list[Any] = numbered_cells(width, height)
    columns = [numbered[x * height : (x + 1) * height] for x in range(width)]
    return (
        columns_of(core.walls, width, height),
        ways_of(core.walls, width, height),
        [*columns, [None] * height],  # who is not seen is at (-1, -1)
        [[(x + 0.0, y + 0.0) for x, y in column] for column in columns],
    )
