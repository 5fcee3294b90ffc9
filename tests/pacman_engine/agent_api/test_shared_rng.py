"""Tests for the game loop in which both teams share one random number generator.

This loop reproduces the original engine's games exactly.
"""

from __future__ import annotations

import importlib
from typing import Any

import pytest

from pacman_engine.agent_api import importing
from pacman_engine.layout import Layout
from pacman_engine.match.replay import End, actions_md5, verify
from pacman_engine.match.shared_rng_game import SharedRngGame
from pacman_engine.rules import CLASSIC, MODERN, Rules
from pacman_engine.teams.faults import FaultKind, Side
from tests.pacman_engine.agent_api.boards import records, small_board


def baseline() -> Any:
    return importlib.import_module("baselineTeam")


@pytest.mark.parametrize("rules", [CLASSIC, MODERN], ids=["classic", "modern"])
def test_the_baseline_reproduces_the_original_game_exactly(rules: Rules) -> None:
    header = records("g31_rmit_RANDOM23_CHAOS_BASE.json.gz")[0]
    game = SharedRngGame(rules, Layout.parse("\n".join(header["layout"])), "8", 1200)
    with importing.installed():
        next_random = game.play(baseline, baseline)
    replay = game.replay(("baseline", "baseline"))
    assert (game.starter, len(game.actions), game.state.score) == (1, 765, -28)
    assert actions_md5(replay) == "6d94f633717e5ea512b127fa0b323174"
    assert next_random == 0.9128796121581829
    assert replay["end"] == End.RETURNED
    assert verify(replay) == []


class Team:
    """A team whose agents return a fixed action or the result of a given function."""

    def __init__(self, action: Any) -> None:
        self.action = action

    def createTeam(self, first: int, second: int, isRed: bool) -> list[Any]:
        return [self, self]

    def getAction(self, state: Any) -> Any:
        return self.action(state) if callable(self.action) else self.action


def raise_system_exit(state: Any) -> None:
    raise SystemExit


@pytest.mark.parametrize(
    ("action", "kind"),
    [
        (lambda state: 1 / 0, FaultKind.CRASH),
        ("Northwest", FaultKind.ILLEGAL),
        (None, FaultKind.ILLEGAL),
        (raise_system_exit, FaultKind.CRASH),
    ],
)
def test_a_fault_in_a_move_ends_the_game(action: Any, kind: FaultKind) -> None:
    game = SharedRngGame(MODERN, small_board(), "1", 40)
    game.play(lambda: Team("Stop"), lambda: Team(action))
    (fault,) = game.faults
    assert (fault.team, fault.kind) == (Side.BLUE, kind)
    replay = game.replay(("a", "b"))
    assert (replay["end"], replay["score"]) == (End.FAULT, 1)
    assert verify(replay) == []


def test_an_agent_without_an_observation_function_sees_everything() -> None:
    seen: list[Any] = []

    def look(state: Any) -> str:
        seen.append(state.getAgentPosition(1))
        return "Stop"

    SharedRngGame(MODERN, small_board(), "1", 8).play(lambda: Team(look), lambda: Team("Stop"))
    assert set(seen) == {(12, 6)}
