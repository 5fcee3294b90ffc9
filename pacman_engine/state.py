"""The game state, which is compact and cheap to copy. Only `pacman_engine.rules` may modify it."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, NamedTuple

from pacman_engine.layout import Cell, Layout

if TYPE_CHECKING:
    from pacman_engine.rules import Rules

DIRECTIONS = ("North", "South", "East", "West", "Stop")
AGENTS = 4


class AgentState(NamedTuple):
    """The immutable state of one agent.

    `is_float` is True when the original engine would report the position as floats. That is the
    case after any action by the agent, until it respawns or its scared timer runs out. If `visible`
    is False, the position is unknown and x and y are -1.
    """

    x: int
    y: int
    direction: str
    is_pacman: bool
    scared: int
    carrying: int
    returned: int
    is_float: bool
    visible: bool

    @property
    def cell(self) -> Cell:
        """The position as (x, y). It is meaningful only if the agent is `visible`."""
        return self.x, self.y

    def hidden(self) -> AgentState:
        return new_agent((-1, -1, *self[2:8], False))


new_agent: Callable[[tuple[int, int, str, bool, int, int, int, bool, bool]], AgentState] = partial(
    tuple.__new__, AgentState
)
"""Builds an `AgentState` from a tuple of its nine fields.

This is faster than calling the class, which matters on every move.
"""


class State:
    """The state of a game. Treat it as immutable outside `pacman_engine.rules`.

    - `food` is a bitboard, an integer with one bit per cell.
    - `capsules` lists the remaining capsules in the same order as `Layout.capsules`.
    - `score` is positive when red leads.
    - `timeleft` is the number of remaining moves. It may be negative in simulations.
    - `over` is True only in the state right after a team has collected enough food to end the game.
    - `food_eaten`, `food_added`, `capsule_eaten`, `score_change` and `agent_moved` describe only
      the last move.
    """

    __slots__ = (
        "agent_moved",
        "agents",
        "capsule_eaten",
        "capsules",
        "food",
        "food_added",
        "food_eaten",
        "layout",
        "over",
        "rules",
        "score",
        "score_change",
        "timeleft",
    )

    layout: Layout
    rules: Rules
    food: int
    capsules: tuple[Cell, ...]
    agents: list[AgentState]
    score: int
    timeleft: int
    over: bool
    food_eaten: Cell | None
    food_added: tuple[Cell, ...]
    capsule_eaten: Cell | None
    score_change: int
    agent_moved: int | None

    @classmethod
    def initial(cls, layout: Layout, rules: Rules, length: int) -> State:
        """Return the state at the start of a match of `length` moves."""
        state = cls()
        state.layout = layout
        state.rules = rules
        state.food = layout.food
        state.capsules = layout.capsules
        state.agents = [
            AgentState(x, y, "Stop", False, 0, 0, 0, False, True) for x, y in layout.starts
        ]
        state.score = 0
        state.timeleft = length
        state.over = False
        state.food_eaten = state.capsule_eaten = state.agent_moved = None
        state.food_added = ()
        state.score_change = 0
        return state

    def copy(self) -> State:
        """Return an independent copy, including `over` and the details of the last move."""
        new = self.fresh_copy()
        new.over = self.over
        new.food_eaten = self.food_eaten
        new.food_added = self.food_added
        new.capsule_eaten = self.capsule_eaten
        new.score_change = self.score_change
        new.agent_moved = self.agent_moved
        return new

    def fresh_copy(self) -> State:
        """Return a copy for the next move, with `over` and the last move's details reset.

        The copying is inlined because every simulated move calls this method.
        """
        new = State()
        new.layout = self.layout
        new.rules = self.rules
        new.food = self.food
        new.capsules = self.capsules
        new.agents = self.agents[:]
        new.score = self.score
        new.timeleft = self.timeleft
        new.over = False
        new.food_eaten = new.capsule_eaten = new.agent_moved = None
        new.food_added = ()
        new.score_change = 0
        return new


def is_red_agent(agent: int) -> bool:
    """Return True for red's agents, 0 and 2."""
    return agent % 2 == 0
