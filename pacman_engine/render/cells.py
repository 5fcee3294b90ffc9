"""Computes the appearance of each cell in a game state, and the changes between two states."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from pacman_engine.layout import Cell, bit_numbers
from pacman_engine.match.playback.frames import Frame
from pacman_engine.render.sprites import Appearance, Figure, Form, Item
from pacman_engine.state import AgentState, State, is_red_agent

Position = Frame | State
"""A state that can be rendered, from either a playback document or the engine."""

CALMING_MOVES = 6
"""A scared ghost flickers when its scared timer is at most this many moves."""

LOAD_THRESHOLDS = (1, 3, 6)
"""The amounts of carried food at which the food marker on a Pacman grows by one size."""


def cell_appearance(state: Position, cell: Cell) -> Appearance:
    """Return the appearance of a floor cell, including the item and agents in it."""
    item = Item.NOTHING
    if state.food & state.layout.bit(*cell):
        item = Item.DOT
    elif cell in state.capsules:
        item = Item.CAPSULE
    here = tuple(
        figure_of(agent, index)
        for index, agent in enumerate(state.agents)
        if agent.x == cell[0] and agent.y == cell[1] and agent.visible
    )
    return Appearance(state.layout.is_red(cell[0]), item, here)


def figure_of(agent: AgentState, index: int) -> Figure:
    form, stride = Form.GHOST, (agent.x + agent.y) & 1
    if agent.is_pacman:
        form = Form.PACMAN
    elif agent.scared > 0:
        form = Form.CALMING if agent.scared <= CALMING_MOVES else Form.SCARED
        stride = agent.scared & 1
    load = sum(agent.carrying >= enough for enough in LOAD_THRESHOLDS)
    return Figure(is_red_agent(index), index > 1, form, agent.direction, load, stride)


class Change(NamedTuple):
    cell: Cell
    before: Appearance
    after: Appearance


def changes(before: Position, after: Position) -> list[Change]:
    """Return the floor cells whose appearance differs between two states, sorted by cell.

    Only cells whose agents, food or capsule changed are compared.
    """
    agents = zip(before.agents, after.agents, strict=True)
    cells = {a.cell for old, new in agents if old != new for a in (old, new) if a.visible}
    cells.update(_as_cells(after, before.food ^ after.food))
    cells.update(set(before.capsules) ^ set(after.capsules))
    pairs = [
        Change(cell, cell_appearance(before, cell), cell_appearance(after, cell))
        for cell in sorted(cells)
    ]
    return [change for change in pairs if change.before != change.after]


def _as_cells(state: Position, bits: int) -> Iterable[Cell]:
    return map(state.layout.cell, bit_numbers(bits))
