"""Semi-random players for the soak test, designed to trigger many game events."""

from __future__ import annotations

import random

from pacman_engine.distances import MazeDistances, maze_distances
from pacman_engine.layout import STEPS, Cell
from pacman_engine.rules import legal_actions
from pacman_engine.state import AGENTS, State, is_red_agent

RANDOM_MOVE_RATE = 0.15
"""The fraction of moves that are completely random."""


class RandomPlayers:
    """Four players that each head for a random goal: food, a capsule, their start or an
    opponent.
    """

    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self._goals: list[Cell | None] = [None] * AGENTS

    def action(self, state: State, agent: int) -> str:
        """Return a legal action for `agent`, usually a step towards its current goal."""
        legal = legal_actions(state, agent)
        here = state.agents[agent].cell
        if self.rng.random() < RANDOM_MOVE_RATE:
            return self.rng.choice(legal)
        goal = self._goals[agent]
        if goal is None or goal == here:
            goal = self._goals[agent] = self._new_goal(state, agent)
        rows: MazeDistances = maze_distances(state.layout)
        x, y = here
        return min(legal, key=lambda action: rows[goal][x + STEPS[action][0], y + STEPS[action][1]])

    def _new_goal(self, state: State, agent: int) -> Cell:
        layout = state.layout
        half = layout.blue_cells if is_red_agent(agent) else layout.red_cells
        goals = [
            layout.starts[agent],
            state.agents[(agent + 1) % AGENTS].cell,
            state.agents[(agent + 3) % AGENTS].cell,
            *self.rng.sample(state.capsules, min(1, len(state.capsules))),
        ]
        dots = layout.cells(state.food & half)
        return self.rng.choice(dots if dots and self.rng.random() < 0.5 else goals)
