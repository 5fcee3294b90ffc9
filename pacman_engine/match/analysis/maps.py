"""Where each side went and where it was eaten, in a form that is small enough to keep."""

from __future__ import annotations

import base64
import json
import zlib
from collections.abc import Callable
from typing import NamedTuple

from pacman_engine.layout import Cell, Layout
from pacman_engine.match.analysis.history import History, agents_of
from pacman_engine.teams.faults import Side


class SideMap(NamedTuple):
    """A side's map of one match. Cells are numbered as in a bitboard.

    `visits` has, for each cell, the number of the side's moves after which the agent stood there.
    `deaths` has `[cell, number of deaths, frame of the first one]` for each cell with a death.
    """

    visits: list[int]
    deaths: list[list[int]]


def side_map(history: History, side: Side) -> SideMap:
    height = history.layout.height
    visits = [0] * (history.layout.width * height)
    for agent in agents_of(side):
        turns = history.turns(agent)
        for state in history.states[turns.start + 1 :: turns.step]:
            own = state.agents[agent]
            visits[own.x * height + own.y] += 1
    deaths: dict[int, list[int]] = {}
    for death in history.deaths_of(side):
        number = death.cell[0] * height + death.cell[1]
        deaths.setdefault(number, [number, 0, death.move])[1] += 1
    return SideMap(visits, list(deaths.values()))


def layout_key(layout: Layout) -> int:
    """Return a checksum of the layout, because a release may edit a built-in one."""
    return zlib.crc32(layout.text.encode())


def pack_maps(history: History) -> str:
    document = [layout_key(history.layout), *(side_map(history, side) for side in Side)]
    packed = zlib.compress(json.dumps(document, separators=(",", ":")).encode())
    return base64.b64encode(packed).decode()


def unpack_map(packed: str, side: Side, key: int) -> SideMap | None:
    """Return a side's map from `pack_maps`, or None if its layout has another `layout_key`."""
    stored_key, red, blue = json.loads(zlib.decompress(base64.b64decode(packed)))
    return SideMap(*(red if side is Side.RED else blue)) if stored_key == key else None


def side_swap(layout: Layout) -> Callable[[Cell], Cell] | None:
    """Return the rotation or reflection that turns blue's half into red's, if there is one."""
    right, top = layout.width - 1, layout.height - 1

    def rotate(cell: Cell) -> Cell:
        return right - cell[0], top - cell[1]

    def reflect(cell: Cell) -> Cell:
        return right - cell[0], cell[1]

    same = [layout.cells(layout.walls), layout.cells(layout.food), layout.capsules]
    pairs = [*zip(same, same, strict=True), (layout.starts[1::2], layout.starts[::2])]
    for swap in (rotate, reflect):
        if layout.width % 2 == 0 and all({*map(swap, one)} == {*other} for one, other in pairs):
            return swap
    return None
