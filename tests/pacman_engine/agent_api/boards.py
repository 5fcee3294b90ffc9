"""Layouts, game states and recordings of the original engine for the agent API tests."""

from __future__ import annotations

import gzip
import json
import random
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from pacman_engine.agent_api.from_engine_state import full_state
from pacman_engine.agent_api.game_state import GameState
from pacman_engine.layout import Layout
from pacman_engine.rules import MODERN, Rules
from pacman_engine.state import State

GOLDEN = Path(__file__).parents[2] / "data" / "golden"

SMALL = """
%%%%%%%%%%%%%%
%1 . o  .   2%
%   %%%%%%   %
%  .   .   . %
% .   .   .  %
%   %%%%%%   %
%3   .  o . 4%
%%%%%%%%%%%%%%
"""


def records(name: str) -> list[dict[str, Any]]:
    """Return the records of a gzipped JSON Lines file that was recorded from the
    original engine.
    """
    with gzip.open(GOLDEN / name, "rt", encoding="utf-8") as lines:
        return [json.loads(line) for line in lines]


def small_board() -> Layout:
    return Layout.parse(SMALL, "small")


def small_state(rules: Rules = MODERN, length: int = 300) -> GameState:
    """Return the initial `GameState` of the small test layout."""
    return full_state(State.initial(small_board(), rules, length))


def golden_state(rules: Rules = MODERN) -> GameState:
    """Return the initial `GameState` of the maze on which the original engine's results were
    recorded.
    """
    text = "\n".join(records("maze_distances.json.gz")[0]["layout"])
    return full_state(State.initial(Layout.parse(text), rules, 1200))


def random_walk(state: GameState, seed: int, moves: int) -> Iterator[GameState]:
    """Yield the states of a random game, starting with `state`.

    Agents tend to keep their direction.
    """
    source = random.Random(seed)
    yield state
    for number in range(moves):
        agent = number % 4
        legal = state.getLegalActions(agent)
        onward = state.getAgentState(agent).getDirection()
        action = onward if onward in legal and source.random() < 0.7 else source.choice(legal)
        state = state.generateSuccessor(agent, action)
        yield state
        if state.isOver():
            return
