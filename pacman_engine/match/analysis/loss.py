"""A match from the losing side's point of view, with queries that help to choose a tip."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import cached_property

from pacman_engine.distances import UNREACHABLE, maze_distances
from pacman_engine.layout import Cell
from pacman_engine.match.analysis.findings import Finding
from pacman_engine.match.analysis.history import History, agents_of
from pacman_engine.match.analysis.stalls import Stall
from pacman_engine.match.analysis.terrain import dead_ends, entrances
from pacman_engine.observation import in_sight
from pacman_engine.state import AgentState
from pacman_engine.teams.faults import Side

NEAR_STEPS = 6
"""The distance that cautious agents keep from a ghost."""


def mostly(facts: Iterable[object]) -> bool:
    """Return True if more than half of `facts` are true, and so False if there are none."""
    found = [bool(one) for one in facts]
    return 2 * sum(found) > len(found)


class Loss:
    """A match that `side` did not win. `finding` is the pattern in its play that needs a tip."""

    def __init__(
        self, history: History, side: Side, finding: Finding, stalls: Sequence[Sequence[Stall]]
    ) -> None:
        self.history, self.side, self.finding = history, side, finding
        self.own, self.enemies = agents_of(side), agents_of(side.other)
        self.stalls = [stall for agent in self.own for stall in stalls[agent]]
        self._distances = maze_distances(history.layout)
        start, found = self.at(0, self.own[0]).cell, entrances(history.layout, history.rules, side)
        self.entrances = [one for one in found if self.steps(start, one) != UNREACHABLE]

    @cached_property
    def dead_ends(self) -> set[Cell]:
        return dead_ends(self.history.layout)

    def at(self, frame: int, agent: int) -> AgentState:
        return self.history.states[frame].agents[agent]

    def steps(self, one: Cell, other: Cell) -> int:
        return self._distances.between(one, other)

    def gap(self, frame: int, one: int, other: int) -> int:
        return self.steps(self.at(frame, one).cell, self.at(frame, other).cell)

    def sees(self, frame: int, enemy: int) -> bool:
        return in_sight(self.history.states[frame], self.own[0], enemy)

    def ghosts(self, frame: int) -> list[AgentState]:
        """Return the opponents that are in their own half, whether scared or not."""
        return [one for enemy in self.enemies if not (one := self.at(frame, enemy)).is_pacman]

    def is_ghost_near(self, frame: int, agent: int) -> bool:
        cell = self.at(frame, agent).cell
        dangerous = (one for one in self.ghosts(frame) if not one.scared)
        return any(self.steps(cell, one.cell) <= NEAR_STEPS for one in dangerous)

    def has_enough_food(self, frame: int) -> bool:
        """Return True if the team would end the match by bringing home what it carries."""
        own, history = [self.at(frame, agent) for agent in self.own], self.history
        needed = history.layout.total_food / 2 - history.rules.min_food
        return sum(one.carrying + one.returned for one in own) >= needed

    def is_ghost_in_the_way(self, frame: int, agent: int) -> bool:
        """Return True if a near ghost can cut off the agent's way to a likely target.

        The replay does not show the real target. Likely targets are the nearest food, the majority
        of all food, and the nearest way home if the agent carries food.
        """
        own, state = self.at(frame, agent), self.history.states[frame]
        dangerous = (one.cell for one in self.ghosts(frame) if not one.scared)
        near = [one for one in dangerous if self.steps(own.cell, one) <= NEAR_STEPS]
        if not near:
            return False

        def distance(target: Cell) -> int:
            return self.steps(own.cell, target)

        def is_cut_off(target: Cell) -> bool:
            return any(self.steps(ghost, target) <= distance(target) + 1 for ghost in near)

        middle, is_red = state.layout.width // 2, self.side is Side.RED
        food = [one for one in state.layout.cells(state.food) if (one[0] >= middle) == is_red]
        exits = self.entrances if own.is_pacman and own.carrying else []
        nearest = (min(targets, key=distance) for targets in (food, exits) if targets)
        return any(map(is_cut_off, nearest)) or mostly(map(is_cut_off, food))

    def steps_home(self, frame: int, agent: int) -> int:
        own = self.at(frame, agent)
        if not own.is_pacman:
            return 0
        return 1 + min((self.steps(own.cell, one) for one in self.entrances), default=UNREACHABLE)

    def can_get_home(self, frame: int, agent: int) -> bool:
        """Return True if the agent, on its turn, has a way home that no ghost can cut off."""
        own, ghosts = self.at(frame, agent), self.ghosts(frame)
        return not own.is_pacman or any(
            all(
                self.steps(own.cell, entrance) < max(self.steps(one.cell, entrance), one.scared)
                for one in ghosts
            )
            for entrance in self.entrances
        )

    def raid(self, agent: int, end: int) -> list[int]:
        """Return the agent's turns before frame `end`, since it last left its own half."""
        turns = [turn for turn in self.history.turns(agent) if turn < end]
        at_home = (n for n, turn in enumerate(turns) if not self.at(turn, agent).is_pacman)
        return turns[max(at_home, default=0) :]

    def approaches(self, turn: int, agent: int, target: Cell) -> bool:
        before, after = (self.at(frame, agent).cell for frame in (turn, turn + 1))
        return self.steps(after, target) < self.steps(before, target)
