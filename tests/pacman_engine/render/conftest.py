"""Fixture that generates realistic matches for the rendering tests."""

from __future__ import annotations

import random
from collections import deque
from functools import cache

import pytest

from pacman_engine.layout import STEPS, load_layout
from pacman_engine.rules import MODERN, legal_actions, successor
from pacman_engine.state import State
from tests.pacman_engine.random_games import recorded


@cache
def _steps_to(layout, goal):
    found, queue = {goal: 0}, deque([goal])
    while queue:
        x, y = queue.popleft()
        for cell in ((x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)):
            if not layout.is_wall(*cell) and cell not in found:
                found[cell] = found[x, y] + 1
                queue.append(cell)
    return found


def _choose(state, agent, rng, randomness):
    """Return an action towards the nearest food or capsule, or towards home when carrying enough.

    With probability `randomness`, return a random legal action instead.
    """
    legal, me, layout = legal_actions(state, agent), state.agents[agent], state.layout
    if rng.random() < randomness:
        return rng.choice(legal)
    home = layout.red_cells if agent % 2 == 0 else layout.blue_cells
    goals = [*layout.cells(state.food & ~home), *(c for c in state.capsules)]
    goals = [c for c in goals if not layout.bit(*c) & home]
    if me.carrying > 2 + agent or not goals:
        goals = layout.cells(home & ~layout.walls)
    here = _steps_to(layout, me.cell)
    way = _steps_to(layout, min(goals, key=lambda goal: (here[goal], goal)))
    return min(legal, key=lambda a: way[me.x + STEPS[a][0], me.y + STEPS[a][1]])


def _play(name, seed, length, randomness=0.35):
    layout, rng, actions = load_layout(name), random.Random(seed), []
    state = State.initial(layout, MODERN, length)
    while len(actions) < length and not state.over:
        actions.append(_choose(state, len(actions) % 4, rng, randomness))
        state = successor(state, (len(actions) - 1) % 4, actions[-1])
    return recorded(state, actions, seed="5eed", names=("Nightcrawlers", "Baseline"))


@pytest.fixture(scope="session")
def play():
    """Return a cached function `play(layout_name, seed, length, randomness)` that makes a replay.

    `randomness` is the fraction of moves that are picked at random.
    """
    return cache(_play)
