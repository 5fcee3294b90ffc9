"""Conversion of `AgentState` objects, which agent code can modify, back to the engine's format."""

from __future__ import annotations

from pacman_engine.agent_api.agent_states import AgentState
from pacman_engine.agent_api.plane import nearestPoint
from pacman_engine.layout import Cell
from pacman_engine.state import AgentState as CoreAgent
from pacman_engine.state import State

HIDDEN = -1
"""The x and y coordinate of an agent that is out of sight."""


def is_unmodified(view: AgentState, known: CoreAgent, start: Cell) -> bool:
    """Return True if agent code has not changed the `AgentState` `view`.

    `view` is compared with `known`, the game engine's record of the agent, and with the `start`
    cell. This check must be fast, because it runs on every simulated move.
    """
    configuration = view.configuration
    if configuration is None:
        x, y, direction, is_float = known[0], known[1], known[2], known[7]
    else:
        x, y = configuration.pos
        direction, is_float = configuration.direction, type(x) is float
    return view.start.pos == start and known == (
        x,
        y,
        direction,
        view.isPacman,
        view.scaredTimer,
        view.numCarrying,
        view.numReturned,
        is_float,
        configuration is not None,
    )


def to_core_agent(view: AgentState, known: CoreAgent) -> CoreAgent:
    """Convert `view`, an `AgentState` that agent code has modified, to the engine's format.

    `known` is the engine's existing record of the same agent. If the agent is out of sight, its
    direction and `is_float` flag are copied from `known`.
    """
    configuration = view.configuration
    if configuration is None:
        x = y = HIDDEN
        direction, is_float = known.direction, known.is_float
    else:
        x, y = configuration.pos
        direction, is_float = configuration.direction, isinstance(x, float)
        x, y = nearestPoint((x, y))
    return CoreAgent(
        x,
        y,
        direction,
        view.isPacman,
        view.scaredTimer,
        view.numCarrying,
        view.numReturned,
        is_float,
        configuration is not None,
    )


def needs_slow_rules(view: AgentState, index: int, core: State) -> bool:
    """Return True if the engine cannot move the agent `view` exactly as the Berkeley contest would.

    That is the case in these situations:

    - The agent is between two cells, on a wall or outside the layout.
    - The agent's start position was changed.
    - The agent is a ghost on an opponent's start cell. An eaten opponent would respawn on that
      cell, and could die a second time in the same move.
    """
    starts = core.layout.starts
    if view.start.pos != starts[index]:
        return True
    if view.configuration is None:
        return False
    x, y = view.configuration.pos
    if x != int(x) or y != int(y) or not (0 < x < core.layout.width and 0 < y < core.layout.height):
        return True
    if core.layout.is_wall(int(x), int(y)):
        return True
    return not view.isPacman and (x, y) in (starts[index - 1], starts[index - 3])
