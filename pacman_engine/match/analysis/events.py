"""Detection of deaths and of scored food, by comparing the states before and after a move.

An event's `move` field is the number of the first replay frame that shows it.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from pacman_engine.layout import STEPS, Cell
from pacman_engine.state import State


class Death(NamedTuple):
    """An agent was eaten on `cell`, as a Pacman or a scared ghost, and dropped `lost` food dots."""

    move: int
    agent: int
    killer: int
    cell: Cell
    was_pacman: bool
    lost: int


class Food(NamedTuple):
    """An amount of food that an agent ate or scored in one move."""

    move: int
    agent: int
    amount: int


def food_scored(before: State, after: State) -> int:
    """Return the points that the moving agent has scored with food."""
    mover = after.agent_moved
    if after is before or mover is None:
        return 0
    if not after.rules.carries_food:
        return int(after.food_eaten is not None)
    return after.agents[mover].returned - before.agents[mover].returned


def find_deaths(move: int, before: State, after: State, action: str) -> Iterator[Death]:
    mover = after.agent_moved
    if after is before or mover is None:
        return
    agents, (dx, dy) = before.agents, STEPS[action]
    cell = agents[mover].x + dx, agents[mover].y + dy
    enemies = first, second = 1 - mover % 2, 3 - mover % 2
    if agents[first][:2] != cell != agents[second][:2]:  # Almost every move ends here.
        return
    met = [enemy for enemy in enemies if agents[enemy].cell == cell]
    for agent in sorted([mover, *enemies]):
        if not _died(agent, before, after, action, cell):
            continue
        then = before.agents[agent]
        killer, place, was_pacman, carried = mover, then.cell, then.is_pacman, then.carrying
        if agent == mover:
            killer = min(met, key=lambda enemy: _is_scared_ghost(before, enemy))
            place, was_pacman = cell, not before.agents[killer].is_pacman
            carried += _takes_eaten_food(mover, before, after)
        lost = carried if was_pacman and after.rules.carries_food else 0
        yield Death(move, agent, killer, place, was_pacman, lost)


def _is_scared_ghost(state: State, agent: int) -> bool:
    return not state.agents[agent].is_pacman and state.agents[agent].scared > 0


def _takes_eaten_food(mover: int, before: State, after: State) -> bool:
    """Return True if this move ate food and the mover got it, not a teammate on that cell."""
    eaten = after.food_eaten
    return eaten is not None and not (mover >= 2 and before.agents[mover - 2].cell == eaten)


def _died(agent: int, before: State, after: State, action: str, target: Cell) -> bool:
    """Return True if the agent was eaten in this move, even if that was on its start cell."""
    then, now = before.agents[agent], after.agents[agent]
    if after.agent_moved != agent:
        return now.cell != then.cell or now.scared < then.scared
    was_reset = now.scared < then.scared - 1 or (now.direction == "Stop" and action != "Stop")
    return now.cell != target or was_reset
