"""Tests that the soak test passes on a few games and detects injected bugs."""

from __future__ import annotations

import pytest

from benchmarks.soak import games
from benchmarks.soak.__main__ import main, report
from benchmarks.soak.games import SoakStats, soak_game
from pacman_engine.agent_api.game_state import GameState
from pacman_engine.rules import successor


def test_core_and_agent_api_agree_in_games_on_all_kinds_of_boards():
    total = SoakStats()
    for seed in range(12):
        total.add(soak_game(seed))
    assert total.mismatches == []
    assert total.games == 12
    assert {"dots eaten", "dispersals", "capsules", "returns"} <= set(total.events)


def test_a_soak_game_is_reproducible_from_its_seed():
    assert soak_game(5) == soak_game(5)


def test_an_engine_core_with_wrong_rules_is_detected(monkeypatch):
    def generous(state, agent, action):
        after = successor(state, agent, action)
        after.score += bool(after.food_eaten)
        return after

    monkeypatch.setattr(games, "successor", generous)
    assert any("core and facade differ" in text for text in soak_game(0).mismatches)


def test_vanishing_food_is_detected(monkeypatch):
    def greedy(state, agent, action):
        after = successor(state, agent, action)
        after.food &= after.food - 1
        return after

    monkeypatch.setattr(games, "successor", greedy)
    monkeypatch.setattr(games, "api_snapshot", lambda *_: None)
    monkeypatch.setattr(games, "core_snapshot", lambda *_: None)
    assert any("food was lost" in text for text in soak_game(0).mismatches)


def test_an_agent_api_that_allows_other_actions_is_noticed(monkeypatch):
    monkeypatch.setattr(GameState, "getLegalActions", lambda self, agent: ["Stop"])
    assert any("allow different actions" in text for text in soak_game(0).mismatches)


def test_the_report_has_statistics_and_the_first_mismatches():
    text = report(SoakStats(games=2, moves=600, mismatches=["game 1, move 3: it burns"]), 2.0)
    assert "moves/s" in text
    assert "300" in text
    assert text.endswith("game 1, move 3: it burns")


@pytest.mark.parametrize("arguments", [["many"], ["-3"], ["99999999"]])
def test_a_bad_number_of_games_is_refused(arguments, capsys):
    with pytest.raises(SystemExit) as refusal:
        main(arguments)
    assert refusal.value.code == 2
    assert "Traceback" not in capsys.readouterr().err
