"""The frames of a film document, for those who draw them in Python."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from pacman_engine.layout import Cell, Layout
from pacman_engine.playback.rle import unpacked
from pacman_engine.replay import ACTIONS
from pacman_engine.state import AgentState


class Frame(NamedTuple):
    """What is seen of a position. Its parts are those of a `State` with the same names."""

    layout: Layout
    food: int
    capsules: tuple[Cell, ...]
    agents: tuple[AgentState, ...]
    score: int


def frames(film: Mapping[str, Any]) -> Iterator[Frame]:
    """Each position of a film, from before the first move on."""
    layout = Layout.parse(film["layout"], film["layout_name"])
    agents = zip(*(_agents(layout, told) for told in film["agents"]), strict=True)
    food, capsules = (_boards(film[name], film["moves"] + 1) for name in ("dots", "capsules"))
    for parts in zip(food, capsules, agents, unpacked(film["score"]), strict=True):
        here, there, players, score = parts
        yield Frame(layout, here, tuple(layout.cells(there)), players, score)


def _agents(layout: Layout, told: Mapping[str, Any]) -> Iterator[AgentState]:
    columns = (unpacked(told[name]) for name in ("cell", "faces", "pacman", "scared", "carrying"))
    for number, faces, pacman, scared, carrying in zip(*columns, strict=True):
        x, y = layout.cell(number)
        facing = ACTIONS[faces]
        yield AgentState(x, y, facing, bool(pacman), scared, carrying, 0, False, True)


def _boards(stays: list[list[int]], count: int) -> Iterator[int]:
    """The bitboard of each frame: a cell turns whenever something comes or goes."""
    turns = [0] * (count + 1)
    for cell, since, until in stays:
        turns[since] ^= 1 << cell
        turns[until] ^= 1 << cell
    board = 0
    for turn in turns[:count]:
        board ^= turn
        yield board
