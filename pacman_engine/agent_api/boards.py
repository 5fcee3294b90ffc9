"""The `layout.Layout` class that students' agents use to inspect a map.

An instance wraps the game engine's own `Layout` object when one is available.
"""

from __future__ import annotations

import random
from collections.abc import Callable
from copy import copy
from typing import Any

from pacman_engine.agent_api.aliases import SnakeCaseAliases
from pacman_engine.agent_api.grid import Cell, Grid
from pacman_engine.agent_api.plane import manhattanDistance
from pacman_engine.layout import Layout as CoreLayout


def _lazy_property(name: str, make: Callable[[CoreLayout], Any]) -> Any:
    """Return a writable `Layout` property whose value is computed on first access.

    `make` computes the value from the game engine's version of the layout. The value is cached
    under the key `name`.
    """

    def get(layout: Layout) -> Any:
        parts = layout._parts
        if name not in parts:
            parts[name] = make(layout._core)  # type: ignore[arg-type]
        return parts[name]

    def put(layout: Layout, value: Any) -> None:
        layout._parts[name] = value

    return property(get, put)


class Layout(SnakeCaseAliases):
    """The walls, food, capsules and start positions of a map.

    Create one with `Layout(lines)` or `Layout(name, lines)`, giving the top line first.

    - `walls` and `food` are `Grid` objects, and `capsules` is a list of cells.
    - `agentPositions` is `[(False, (x, y)), …]`, ordered by agent index.
    - `layoutText` is the list of lines.
    - `totalFood` is the amount of food, and `numGhosts` is the number of agents.
    """

    __slots__ = (
        "__dict__",
        "__weakref__",
        "_core",
        "_parts",
        "_walls",
        "height",
        "layout_name",
        "width",
    )

    height: int
    width: int
    _parts: dict[str, Any]
    _walls: Grid | None

    def __init__(self, layoutText: Any, layout_text: list[str] | None = None) -> None:
        lines: list[str] = layoutText if layout_text is None else layout_text
        self._core: CoreLayout | None = None
        self._parts = {}
        self.layout_name = "" if layout_text is None else layoutText
        self.width = len(lines[0])
        self.height = len(lines)
        self.layoutText = lines
        self._read(lines)

    @classmethod
    def of(cls, core: CoreLayout) -> Layout:
        """Create a `Layout` that wraps the game engine's layout `core`.

        The grids and lists are built on first access.
        """
        layout = cls.__new__(cls)
        layout._core = core
        layout._parts = {}
        layout._walls = None
        layout.width = core.width
        layout.height = core.height
        layout.layout_name = core.name
        return layout

    food = _lazy_property("food", lambda core: Grid.from_bits(core.width, core.height, core.food))
    capsules = _lazy_property("capsules", lambda core: list(core.capsules))
    agentPositions = _lazy_property(
        "agentPositions", lambda core: [(False, c) for c in core.starts]
    )
    layoutText = _lazy_property("layoutText", lambda core: core.text.split("\n"))
    totalFood = _lazy_property("totalFood", lambda core: core.total_food)
    numGhosts = _lazy_property("numGhosts", lambda core: len(core.starts))

    @property
    def walls(self) -> Grid:
        """The grid of walls. Changes to the grid affect every game state that uses this layout."""
        if self._walls is None and self._core is not None:
            self._walls = Grid.from_bits(self.width, self.height, self._core.walls)
        return self._walls  # type: ignore[return-value]

    @walls.setter
    def walls(self, grid: Grid) -> None:
        self._walls = grid

    def _read(self, lines: list[str]) -> None:
        self._walls = Grid(self.width, self.height)
        self.food = Grid(self.width, self.height)
        self.capsules = []
        agents: list[tuple[int, Cell]] = []
        for y in range(self.height):
            for x in range(self.width):
                self._read_cell(x, y, lines[self.height - 1 - y][x], agents)
        self.agentPositions = [(number == 0, cell) for number, cell in sorted(agents)]
        self.numGhosts = sum(1 for number, _ in agents if number)
        self.totalFood = self.food.count()

    def _read_cell(self, x: int, y: int, char: str, agents: list[tuple[int, Cell]]) -> None:
        if char == "%":
            self.walls[x][y] = True
        elif char == ".":
            self.food[x][y] = True
        elif char == "o":
            self.capsules.append((x, y))
        elif char in "P1234":
            agents.append((0 if char == "P" else int(char), (x, y)))
        elif char == "G":
            agents.append((1, (x, y)))

    def core(self) -> CoreLayout:
        """Return this layout in the game engine's format, including any changes made to
        the walls.
        """
        if self._core is None:
            self._core = CoreLayout(str(self.layout_name), list(self.layoutText))
        walls = self.walls.bits() if self.walls_exposed() else self._core.walls
        return self._core if walls == self._core.walls else _with_walls(self._core, walls)

    def walls_exposed(self) -> bool:
        """Return True if agent code may have modified `walls`, because it has accessed that grid's
        column lists (as in `walls[x]`).
        """
        return self._walls is not None and self._walls.exposed

    def getNumGhosts(self) -> int:
        """Return the number of agents."""
        return int(self.numGhosts)

    def isWall(self, pos: Cell) -> bool:
        """Return True if there is a wall at `pos`."""
        x, y = pos
        return bool(self.walls[x][y])

    def isVisibleFrom(self, ghostPos: Cell, pacPos: Cell, pacDirection: str) -> bool:
        """Raise `AttributeError`, like the Berkeley contest, whose layouts have no visibility
        table.
        """
        raise AttributeError("'Layout' object has no attribute 'visibility'")

    def getRandomLegalPosition(self) -> Cell:
        """Return a random cell that is not a wall."""
        while True:
            cell = random.choice(range(self.width)), random.choice(range(self.height))
            if not self.isWall(cell):
                return cell

    def _corners(self) -> list[Cell]:
        right, top = self.width - 2, self.height - 2
        return [(1, 1), (1, top), (right, 1), (right, top)]

    def getRandomCorner(self) -> Cell:
        """Return one of the four corner cells inside the outer wall, chosen at random."""
        return random.choice(self._corners())

    def getFurthestCorner(self, pacPos: Cell) -> Cell:
        """Return the corner cell farthest from `pacPos` by Manhattan distance."""
        return max((manhattanDistance(cell, pacPos), cell) for cell in self._corners())[1]

    def deepCopy(self) -> Layout:
        """Return an independent layout, rebuilt from the layout text."""
        if self._core is not None:
            return Layout.of(self._core)
        return Layout(self.layoutText[:])

    def __deepcopy__(self, memo: dict[int, Any]) -> Layout:
        new = self.deepCopy()
        if self.walls_exposed():
            new.walls = self.walls.deepCopy()
        return new

    def __str__(self) -> str:
        return "\n".join(self.layoutText)


def _with_walls(core: CoreLayout, walls: int) -> CoreLayout:
    """Return a copy of the game engine's layout `core` with different walls (one bit per cell)."""
    new = copy(core)
    vars(new).pop("legal", None)
    new.walls = walls
    return new
