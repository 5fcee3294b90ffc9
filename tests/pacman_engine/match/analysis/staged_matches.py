"""Matches on an open layout, in which each agent follows a list of orders.

An order is a cell to walk to (first along the row), a number of turns to wait, or a function that
yields actions. An agent starts its orders again after each death, and stands still after the last.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from pacman_engine.layout import Cell, Layout
from pacman_engine.match.analysis.events import find_deaths
from pacman_engine.match.analysis.history import History
from pacman_engine.match.analysis.loss import Loss
from pacman_engine.match.analysis.patterns import detect
from pacman_engine.match.analysis.stalls import find_stalls
from pacman_engine.match.replay import Replay, play_through
from pacman_engine.rules import Rules, successor
from pacman_engine.state import AGENTS, AgentState, State
from pacman_engine.teams.faults import Side
from tests.pacman_engine.random_games import recorded

# Red's half ends at x = 11. Food is at y = 2 and y = 6, from x = 3 to 10 and from x = 13 to 20.
FIELD = """\
%%%%%%%%%%%%%%%%%%%%%%%%
%1                    2%
%  ........  ........  %
%                      %
%                      %
%                      %
%  ........  ........  %
%3                    4%
%%%%%%%%%%%%%%%%%%%%%%%%
"""
Look = Callable[[int], AgentState]
Order = Cell | int | Callable[[Look, int], Iterator[str]]


def _step(start: Cell, end: Cell) -> str:
    if start[0] != end[0]:
        return "East" if start[0] < end[0] else "West"
    return "Stop" if start == end else "North" if start[1] < end[1] else "South"


def hunt(prey: int) -> Order:
    """Walk towards another agent until it is back on its start cell."""

    def actions(look: Look, agent: int) -> Iterator[str]:
        while look(prey).x not in (1, 22):
            yield _step(look(agent).cell, look(prey).cell)

    return actions


def until(other: int, cell: Cell) -> Order:
    """Wait until another agent is on a cell."""

    def actions(look: Look, agent: int) -> Iterator[str]:
        while look(other).cell != cell:
            yield "Stop"

    return actions


def _follow(orders: Sequence[Order], look: Look, agent: int) -> Iterator[str]:
    for order in orders:
        if isinstance(order, int):
            yield from ["Stop"] * order
        elif isinstance(order, tuple):
            while look(agent).cell != order:
                yield _step(look(agent).cell, order)
        else:
            yield from order(look, agent)


def stage(
    orders: Mapping[int, Sequence[Order]],
    turns: int = 120,
    rules: str = "modern",
    walls: Iterable[Cell] = (),
    capsules: Iterable[Cell] = (),
) -> Replay:
    rows = [list(row) for row in reversed(FIELD.splitlines())]
    for sign, cells in (("%", walls), ("o", capsules)):
        for x, y in cells:
            rows[y][x] = sign
    layout = Layout.parse("\n".join(map("".join, reversed(rows))), "field")
    state, actions = State.initial(layout, Rules.named(rules), AGENTS * turns), list[str]()

    def start(agent: int) -> Iterator[str]:
        return _follow(orders.get(agent, ()), lambda one: state.agents[one], agent)

    scripts = [start(agent) for agent in range(AGENTS)]
    while state.timeleft and not state.over:
        agent, before = len(actions) % AGENTS, state
        actions.append(next(scripts[agent], "Stop"))
        state = successor(state, agent, actions[-1])
        for death in find_deaths(len(actions), before, state, actions[-1]):
            scripts[death.agent] = start(death.agent)
    return recorded(state, actions)


def losses(replay: Replay, side: Side) -> list[Loss]:
    """Return a `Loss` for each pattern in the side's play, and not only for the costliest."""
    history = History(replay, list(play_through(replay)))
    stalls = find_stalls(history)
    return [Loss(history, side, finding, stalls) for finding in detect(history, stalls, side)]
