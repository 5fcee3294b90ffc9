"""Detection of the periods in which a ghost followed an invader that then scored."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import groupby
from typing import NamedTuple

from pacman_engine.distances import maze_distances
from pacman_engine.match.analysis.events import Food
from pacman_engine.match.analysis.history import History, agents_of
from pacman_engine.teams.faults import Side

MIN_TURNS = 8
MAX_STEPS = 3
_MIN_CELLS = 6  # a ghost that stays on fewer is blocking the invader


class Chase(NamedTuple):
    """A period, from frame `first` to `last`, in which `ghost` stayed close behind `invader`.

    `scored` is the food that the invader scored during the chase. If the rules require carrying
    food home, it is the food scored on that trip.
    """

    ghost: int
    invader: int
    first: int
    last: int
    scored: frozenset[Food]


def failed_chases(history: History, side: Side) -> Iterator[Chase]:
    for ghost in agents_of(side):
        for invader in agents_of(side.other):
            for first, last in _close_periods(history, ghost, invader):
                if scored := _scored(history, invader, first, last):
                    yield Chase(ghost, invader, first, last, scored)


def _close_periods(history: History, ghost: int, invader: int) -> Iterator[tuple[int, int]]:
    distances, states = maze_distances(history.layout), history.states

    def is_close(frame: int) -> bool:
        own, other = states[frame].agents[ghost], states[frame].agents[invader]
        can_catch = other.is_pacman and not own.is_pacman and not own.scared
        return can_catch and distances[own.cell][other.cell] <= MAX_STEPS

    def approaches(frame: int) -> bool:
        before, after = states[frame].agents, states[frame + 1].agents
        row = distances[before[invader].cell]
        return row[after[ghost].cell] < row[before[ghost].cell]

    for close, group in groupby(history.turns(ghost), is_close):
        turns = list(group)
        if not close or len(turns) < MIN_TURNS:
            continue
        cells = {states[turn].agents[ghost].cell for turn in turns}
        if len(cells) >= _MIN_CELLS and 2 * sum(map(approaches, turns)) > len(turns):
            yield turns[0], turns[-1] + 1


def _scored(history: History, invader: int, first: int, last: int) -> frozenset[Food]:
    """Return the food for `Chase.scored`, which is empty if the invader died on this trip."""
    states = history.states
    frames = range(first, len(states))
    left = next((one for one in frames if not states[one].agents[invader].is_pacman), frames[-1])
    if any(one.agent == invader and first < one.move <= left for one in history.deaths):
        return frozenset()
    end = left if history.rules.carries_food else last
    return frozenset(
        one for one in history.scored if one.agent == invader and first < one.move <= end
    )
