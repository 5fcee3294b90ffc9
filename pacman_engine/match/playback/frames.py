"""Decoding of a playback document into frames, for renderers written in Python."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from pacman_engine.layout import Cell, Layout
from pacman_engine.match.playback.rle import decode_runs
from pacman_engine.match.replay import ACTIONS
from pacman_engine.state import AgentState


class Frame(NamedTuple):
    """The visible part of a game state. The fields have the same meaning as in `State`."""

    layout: Layout
    food: int
    capsules: tuple[Cell, ...]
    agents: tuple[AgentState, ...]
    score: int


def frames(playback: Mapping[str, Any]) -> Iterator[Frame]:
    """Yield every frame of a playback document, starting with the frame before the first move."""
    layout = Layout.parse(playback["layout"], playback["layout_name"])
    agents = zip(*(_agents(layout, tracks) for tracks in playback["agents"]), strict=True)
    food, capsules = (
        _boards(playback[name], playback["moves"] + 1) for name in ("dots", "capsules")
    )
    for parts in zip(food, capsules, agents, decode_runs(playback["score"]), strict=True):
        here, there, players, score = parts
        yield Frame(layout, here, tuple(layout.cells(there)), players, score)


def _agents(layout: Layout, tracks: Mapping[str, Any]) -> Iterator[AgentState]:
    columns = (
        decode_runs(tracks[name]) for name in ("cell", "faces", "pacman", "scared", "carrying")
    )
    for number, faces, pacman, scared, carrying in zip(*columns, strict=True):
        x, y = layout.cell(number)
        facing = ACTIONS[faces]
        yield AgentState(x, y, facing, bool(pacman), scared, carrying, 0, False, True)


def _boards(intervals: list[list[int]], count: int) -> Iterator[int]:
    """Yield one integer per frame, with a bit set for each cell that has an item.

    `intervals` is a list of `[cell, first frame, end frame]`.
    """
    toggles = [0] * (count + 1)
    for cell, since, until in intervals:
        toggles[since] ^= 1 << cell
        toggles[until] ^= 1 << cell
    board = 0
    for toggle in toggles[:count]:
        board ^= toggle
        yield board
