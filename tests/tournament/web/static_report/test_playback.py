"""Tests that the report's playback documents equal the engine's."""

from __future__ import annotations

import json

import pytest

from pacman_engine.playback import as_json, build_playback
from tests.tournament.web.static_report.reports import random_replay
from tournament.web.static_report.playback import stored_playback


def assert_same_playback(replay):
    expected = build_playback(replay)
    assert as_json(stored_playback(json.dumps(replay).encode())) == as_json(expected)
    return {kind for _, kind, *_ in expected["moments"]}


@pytest.mark.parametrize("rules", ["modern", "classic"])
def test_matches_with_every_kind_of_event(rules):
    kinds = set()
    for seed in range(8):
        kinds |= assert_same_playback(random_replay(seed, length=1200, rules=rules))
    assert kinds == {"capsule", "death", "home", "lead"}


@pytest.mark.parametrize("moves", [0, 4])
def test_a_forfeit(moves):
    replay = random_replay(0)
    fault = {"team": "red", "agent": 0, "move": moves, "kind": "crash"}
    replay |= {"moves": replay["moves"][:moves], "end": "fault", "score": -1, "faults": [fault]}
    assert assert_same_playback(replay) == {"fault"}


def test_moves_from_another_rules_version():
    assert_same_playback(
        random_replay(0, length=400) | {"rules_version": "0", "moves": "NEWS" * 99}
    )
