"""The states and events of a match, in the form in which the other modules query them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from pacman_engine.match.analysis.events import Death, Food, find_deaths, food_scored
from pacman_engine.match.replay import ACTIONS
from pacman_engine.state import AGENTS, State
from pacman_engine.teams.faults import Side


def agents_of(side: Side) -> tuple[int, int]:
    return (0, 2) if side is Side.RED else (1, 3)


def teammate(agent: int) -> int:
    return (agent + 2) % AGENTS


class History:
    """A match in which every move was legal. `states[n]` is the state after n moves."""

    def __init__(self, replay: Mapping[str, Any], states: Sequence[State]) -> None:
        self.states, self.layout, self.rules = states, states[0].layout, states[0].rules
        self.moves = len(states) - 1
        self._starter: int = replay["starter"]
        self.deaths: list[Death] = []
        self.scored: list[Food] = []
        self.eaten: list[Food] = []
        for move, letter in enumerate(replay["moves"], start=1):
            before, after = states[move - 1], states[move]
            mover = (self._starter + move - 1) % AGENTS
            self.deaths += find_deaths(move, before, after, ACTIONS[letter])
            if amount := food_scored(before, after):
                self.scored.append(Food(move, mover, amount))
            if after.food_eaten:
                self.eaten.append(Food(move, mover, 1))

    def turns(self, agent: int) -> range:
        """Return the frames in which the agent chooses an action."""
        return range((agent - self._starter) % AGENTS, self.moves, AGENTS)

    def attacking_turns(self, agent: int) -> list[int]:
        """Return the turns that took the agent into the opponent's half, or kept it there."""
        caught = {one.move for one in self.deaths if one.agent == agent and one.was_pacman}
        return [
            turn
            for turn in self.turns(agent)
            if self.states[turn + 1].agents[agent].is_pacman or turn + 1 in caught
        ]

    def lead(self, side: Side, frame: int = -1) -> int:
        return self.states[frame].score * (1 if side is Side.RED else -1)

    def has_scared_ghost(self, side: Side, frame: int) -> bool:
        """Return True if `side` has a scared ghost. Being scared never harms a Pacman."""
        own = (self.states[frame].agents[agent] for agent in agents_of(side))
        return any(one.scared and not one.is_pacman for one in own)

    def scored_by(self, side: Side) -> list[Food]:
        return [one for one in self.scored if Side.of(one.agent) is side]

    def eaten_by(self, side: Side) -> list[Food]:
        return [one for one in self.eaten if Side.of(one.agent) is side]

    def deaths_of(self, side: Side) -> list[Death]:
        return [one for one in self.deaths if Side.of(one.agent) is side]


def total(food: Sequence[Food]) -> int:
    return sum(one.amount for one in food)
