"""Tests for the playback document: its frames, highlights and deciding moment."""

from __future__ import annotations

import json

import pytest

from pacman_engine.match.playback import as_json, build_playback
from pacman_engine.match.playback.frames import frames
from pacman_engine.match.replay import ReplayError, play_through, verify
from pacman_engine.rules import CLASSIC, MODERN
from pacman_engine.teams.faults import Fault, FaultKind, Side
from tests.pacman_engine.match.playback.scripted_replays import match
from tests.pacman_engine.random_games import random_replay

RAID = "EEEEEESWW"  # eats two pieces of food and is home after nine steps


def visible_parts(position):
    agents = [(a.cell, a.direction, a.is_pacman, a.scared, a.carrying) for a in position.agents]
    return agents, position.food, set(position.capsules), position.score


@pytest.mark.parametrize("rules", [CLASSIC, MODERN])
def test_the_frames_are_the_positions_of_the_match(rules):
    for seed in range(5):
        replay = random_replay(seed, rules)
        playback = json.loads(as_json(build_playback(replay)))
        assert list(map(visible_parts, frames(playback))) == list(
            map(visible_parts, play_through(replay))
        )


def test_the_same_match_has_the_same_bytes():
    assert as_json(build_playback(match({0: RAID}))) == as_json(build_playback(match({0: RAID})))


def test_a_change_of_lead_is_a_highlight():
    replay = match({0: RAID})
    assert verify(replay) == []
    assert build_playback(replay)["moments"] == [
        [33, "lead", 0, "Agent 0 (red) brings 2 food home and red leads by 2"]
    ]


def test_capsules_and_deaths_are_highlights_even_on_a_start_cell():
    assert build_playback(match({0: "EEEEEEEESSENN"}))["moments"] == [
        [41, "capsule", 0, "Agent 0 (red) eats a capsule"],
        [49, "death", 1, "Agent 1 (blue) is eaten"],
        [50, "death", 0, "Agent 0 (red) is eaten and loses 1 food"],
    ]
    assert build_playback(match({0: "EEEEEES", 1: "WWW"}))["moments"] == [
        [21, "death", 0, "Agent 0 (red) is eaten and loses 1 food"]
    ]


@pytest.mark.parametrize(
    ("walks", "move"),
    [({0: "EEEEEEWW" + "SEEEWWW"}, 29), ({0: "EEEEEEWW" + "SEEEWWW", 3: "-WWWWWWEE"}, 57)],
    ids=["a larger delivery follows", "the first lead is lost"],
)
def test_the_deciding_moment_is_the_move_after_which_the_winner_kept_the_lead(walks, move):
    decided = build_playback(match(walks))["decided"]
    assert (decided["move"], decided["text"][0]) == (move, "red")


def test_a_fault_is_always_the_deciding_moment():
    crash = Fault(Side.RED, 0, 36, FaultKind.CRASH)
    film = build_playback(match({0: RAID}, [crash]))
    assert film["decided"] == {"move": 36, "text": ["red", " crashed at move 36"]}
    assert film["moments"][-1] == [36, "fault", 0, "Agent 0 (red) crashed at move 36"]
    assert film["end"] == {
        "score": -1,
        "winner": "blue",
        "headline": ("blue", " wins by forfeit"),
        "reason": ("red", " crashed at move 36"),
    }


def test_a_draw_has_no_deciding_moment():
    assert build_playback(match({0: "E", 1: "W"}))["decided"] is None


def test_a_match_with_other_rules_has_a_remark_and_no_false_highlights():
    replay = {**match({0: "EE"}), "rules_version": "0", "moves": "E---W---N---N---S---N---"}
    film = build_playback(replay)
    assert "rules version '0'" in film["remark"]
    assert film["moments"] == []
    assert film["moves"] == 24


def test_an_illegal_replay_has_no_playback():
    with pytest.raises(ReplayError, match="illegal"):
        build_playback({**match({0: "EE"}), "moves": "WWWW"})
