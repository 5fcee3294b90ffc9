"""Conversion from the game engine's states to the `GameState` objects that agents receive.

- `observed_state` builds the limited view that an agent gets when it has to choose a move.
- `full_state` builds a state in which nothing is hidden, for the agent's `registerInitialState` and
  `final` methods. Games that are compared with the Berkeley engine use it for moves too (see
  `pacman_engine.match.shared_rng_game`).

The returned states share no mutable data with the engine.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pacman_engine.agent_api.game_state import GameState, state_of
from pacman_engine.state import State

if TYPE_CHECKING:
    from pacman_engine.observation import Observation

__all__ = ["full_state", "observed_state"]


def full_state(state: State) -> GameState:
    """Return a `GameState` in which every agent is visible and `getAgentDistances()` is empty."""
    return state_of(state)


def observed_state(observation: Observation) -> GameState:
    """Return the `GameState` that an agent receives for the referee's `observation`.

    Out-of-sight opponents have no position. `isOver()` is false and `scoreChange` is 0, just as
    they are after copying a `GameState`.

    An agent's own `observationFunction` may call `makeObservation` on the result for that agent.
    The call simply returns a copy, so it succeeds but reveals no extra information.
    """
    state = state_of(observation.state)
    state.agentDistances = list(observation.distances)
    state._delivered_to = observation.agent
    if observation.state.score_change or observation.state.over:
        state.data._win, state.data.scoreChange = False, 0
    return state
