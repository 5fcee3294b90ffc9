"""Detection of the periods in which an agent made no progress.

An agent stalls if it keeps returning to the same few cells, and does not eat, score, kill or die.
This covers standing still, stepping back and forth, and loops. A defender does the same on purpose,
so periods in which an agent seems to guard its half are left out.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from pacman_engine.distances import maze_distances
from pacman_engine.layout import Cell
from pacman_engine.match.analysis.history import History, agents_of, teammate, total
from pacman_engine.match.analysis.terrain import columns_from_border
from pacman_engine.state import AGENTS, State
from pacman_engine.teams.faults import Side

MIN_TURNS = 20
MAX_CELLS = 12
_MIN_VISITS = 3  # a cell with fewer visits is on the way into or out of a loop
_NEAR = 4  # steps or columns
_CLOSE = 6  # steps, the distance that cautious agents keep
_CLOSE_SHARE = 0.8
_ATTACKER_SHARE = 0.15  # of the turns outside stalls, spent in the opponent's half
_BEATEN_GUARD_SHARE = 0.25  # of the food in a half, scored while its guard stayed in place


class Stall(NamedTuple):
    """A period without progress, from frame `first` to frame `last`.

    `path` has the agent's cell before each of its turns in the period, and after the last one.
    `is_at_post` is True if a defender might have chosen the place on purpose. `is_near_enemy`
    is True if an enemy was close by for most of the period, and `blocker` is the nearest such
    enemy that could eat the agent if it advanced.
    """

    agent: int
    first: int
    last: int
    path: Sequence[Cell]
    is_at_post: bool
    is_near_enemy: bool
    blocker: int | None

    @property
    def turns(self) -> int:
        return len(self.path) - 1

    @property
    def behaviour(self) -> str:
        """A phrase that describes the whole period, such as "stood still"."""
        cells = len(set(self.path))
        if cells == 1:
            return "stood still"
        if cells == 2 and 2 * sum(a != b for a, b in pairwise(self.path)) > self.turns:
            return "moved back and forth between two cells"
        return f"stayed on the same {cells} cells"


def find_stalls(history: History) -> list[list[Stall]]:
    """Return each agent's stalls in order."""
    found = [list(_confined_periods(history, agent)) for agent in range(AGENTS)]
    attacks = [_is_attacker(history, agent, found[agent]) for agent in range(AGENTS)]
    return [
        [
            stall
            for stall in found[agent]
            if not _is_guarding(history, stall, attacks[teammate(agent)] and not attacks[agent])
        ]
        for agent in range(AGENTS)
    ]


def conceded_during(history: History, stall: Stall) -> int:
    scored = history.scored_by(Side.of(stall.agent).other)
    return total([one for one in scored if stall.first < one.move <= stall.last])


def is_stand_off(history: History, stall: Stall) -> bool:
    columns = (columns_from_border(history.layout, cell) for cell in set(stall.path))
    return stall.blocker is not None and max(columns) < _NEAR


def _confined_periods(history: History, agent: int) -> Iterator[Stall]:
    states = history.states
    for turns in _uneventful_runs(history, agent):
        path = [states[frame].agents[agent].cell for frame in (*turns, turns[-1] + 1)]
        for start, stop in _loops(path):
            first, last = turns[start], turns[stop - 2] + 1
            is_at_post = _is_at_home(history, agent, first, last) and _is_post(
                states[first], agent, path[stop - 1]
            )
            period = states[first:last:AGENTS]
            near = _close_enemies(period, agent)
            blocker = next((one for one in near if _can_eat(period, one, agent)), None)
            yield Stall(agent, first, last, path[start:stop], is_at_post, bool(near), blocker)


def _close_enemies(states: Sequence[State], agent: int) -> list[int]:
    """Return the enemies that were close to the agent in most of the states, nearest first."""
    distances = maze_distances(states[0].layout)
    steps = {
        enemy: [distances[one.agents[agent].cell][one.agents[enemy].cell] for one in states]
        for enemy in agents_of(Side.of(agent).other)
    }
    needed = _CLOSE_SHARE * len(states)
    close = (enemy for enemy in steps if sum(one <= _CLOSE for one in steps[enemy]) >= needed)
    return sorted(close, key=lambda enemy: sum(steps[enemy]))


def _can_eat(states: Sequence[State], enemy: int, agent: int) -> bool:
    """Return True if the enemy could eat the agent on contact in at least half of `states`."""
    pairs = ((one.agents[enemy], one.agents[agent]) for one in states)
    threats = sum(bool(own.scared) if other.is_pacman else not other.scared for other, own in pairs)
    return 2 * threats >= len(states)


def _uneventful_runs(history: History, agent: int) -> Iterator[range]:
    """Split the agent's turns at every round in which it ate, scored, killed or died."""
    turns = history.turns(agent)
    events = [one.move for one in (*history.eaten, *history.scored) if one.agent == agent]
    events += [one.move for one in history.deaths if agent in (one.agent, one.killer)]
    events += [turn + 1 for turn in turns if history.states[turn + 1].capsule_eaten]
    rounds = sorted({(move - 1 - turns.start) // AGENTS for move in events})
    for previous, following in pairwise([-1, *rounds, len(turns)]):
        if following - previous > MIN_TURNS:
            yield turns[previous + 1 : following]


def _loops(path: Sequence[Cell]) -> Iterator[tuple[int, int]]:
    """Yield the bounds of the long slices of `path` that keep returning to a few cells."""
    start = 0
    while start + MIN_TURNS < len(path):
        visits: Counter[Cell] = Counter()
        stop = start
        while stop < len(path) and (path[stop] in visits or len(visits) < MAX_CELLS):
            visits[path[stop]] += 1
            stop += 1
        while stop > start and visits[path[stop - 1]] < _MIN_VISITS:
            stop -= 1
        needed = max(MIN_TURNS, _MIN_VISITS * len(set(path[start:stop])))
        if visits[path[start]] >= _MIN_VISITS and stop - start > needed:
            yield start, stop
            start = stop
        else:
            start += 1


def _is_attacker(history: History, agent: int, stalls: Sequence[Stall]) -> bool:
    active = len(history.turns(agent)) - sum(stall.turns for stall in stalls)
    return len(history.attacking_turns(agent)) > _ATTACKER_SHARE * active


def _is_guarding(history: History, stall: Stall, is_defender: bool) -> bool:
    """Return True if the agent stayed in its half to protect a lead, or as a defender at a post.

    A defender does not count if its team lost much food during the stall and did not win.
    """
    side, layout = Side.of(stall.agent), history.layout
    if not _is_at_home(history, stall.agent, stall.first, stall.last):
        return False
    if history.lead(side, stall.first) > 0 and history.lead(side, stall.last) > 0:
        return True
    is_beaten = conceded_during(history, stall) > _BEATEN_GUARD_SHARE * layout.total_food / 2
    return is_defender and stall.is_at_post and (history.lead(side) > 0 or not is_beaten)


def _is_at_home(history: History, agent: int, first: int, last: int) -> bool:
    return not any(one.agents[agent].is_pacman for one in history.states[first : last + 1])


def _is_post(state: State, agent: int, cell: Cell) -> bool:
    """Return True if a cell is near the border, food or a capsule, but not the agent's start."""
    layout = state.layout
    row = maze_distances(layout)[cell]
    guarded = (*layout.cells(state.food), *state.capsules)
    is_useful = columns_from_border(layout, cell) < _NEAR or any(
        row[one] <= _NEAR for one in guarded
    )
    return is_useful and row[layout.starts[agent]] > _NEAR
