"""Helpers that generate random legal games and their replays from a seed."""

from __future__ import annotations

import random

from pacman_engine.layout import Layout
from pacman_engine.match.replay import End, Replay, build_replay
from pacman_engine.rules import Rules, legal_actions, successor
from pacman_engine.state import State

CORRIDOR = """
%%%%%%%%%%%%%%
%1 . o  .   2%
%   %%%%%%   %
%  .   .   . %
% .   .   .  %
%   %%%%%%   %
%3   .  o . 4%
%%%%%%%%%%%%%%
"""


def corridor() -> Layout:
    """Return a small symmetric layout with food, capsules and a short path between the halves."""
    return Layout.parse(CORRIDOR, "corridor")


def random_actions(
    layout: Layout, rules: Rules, seed: int, length: int, starter: int = 0
) -> tuple[list[str], State]:
    """Play a random game and return its actions and its final state.

    Agents tend to keep their direction.
    """
    source = random.Random(seed)
    state = State.initial(layout, rules, length)
    actions: list[str] = []
    while not state.over and len(actions) < length:
        agent = (starter + len(actions)) % 4
        legal = legal_actions(state, agent)
        onward = state.agents[agent].direction
        action = onward if onward in legal and source.random() < 0.7 else source.choice(legal)
        state = successor(state, agent, action)
        actions.append(action)
    return actions, state


def random_replay(
    seed: int, rules: Rules, length: int = 300, layout: Layout | None = None
) -> Replay:
    """Play a random game and return its replay."""
    board = layout or corridor()
    actions, state = random_actions(board, rules, seed, length, starter=seed % 2)
    return recorded(state, actions, seed=f"{seed:x}", starter=seed % 2)


def recorded(
    state: State,
    actions: list[str],
    *,
    seed: str = "0",
    starter: int = 0,
    names: tuple[str, str] = ("Reds", "Blues"),
) -> Replay:
    """Build the replay of a game from its actions and its final state."""
    return build_replay(
        rules=state.rules.name,
        layout=state.layout,
        seed=seed,
        starter=starter,
        length=len(actions) + state.timeleft,
        names=names,
        actions=actions,
        end=End.RETURNED if state.over else End.LENGTH,
        score=state.score,
        faults=[],
    )
