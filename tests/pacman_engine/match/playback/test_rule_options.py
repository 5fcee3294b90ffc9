"""Tests that playbacks, debug logs and pictures follow the rules of their match."""

from __future__ import annotations

from io import BytesIO

from PIL import Image, ImageChops

from pacman_engine.match.log import TeamLog
from pacman_engine.match.playback import build_debug_log, build_playback
from pacman_engine.match.playback.result_text import describe_ending
from pacman_engine.match.playback.rle import decode_runs
from pacman_engine.render import render_still
from pacman_engine.render.header import HEADER_HEIGHT
from pacman_engine.rules import Rules
from pacman_engine.teams.faults import Fault, FaultKind, Side
from pacman_engine.trials.text import idle_warnings
from tests.pacman_engine.match.playback.scripted_replays import match

# Agent 1 waits on a dot, and agent 0 eats that dot at move 21.
EATS_UNDER_A_GHOST = {0: "EEEEEE", 1: "WWW"}


def test_food_that_scores_when_eaten_is_never_carried_or_brought_home():
    replay = match({0: "EEEEEESWW"}, rules="classic,food=eaten")
    playback = build_playback(replay)
    assert playback["carries_food"] is False
    assert set(decode_runs(playback["agents"][0]["carrying"])) == {0}
    assert playback["moments"] == [[21, "lead", 0, "Red takes the lead by 1"]]
    assert playback["decided"]["text"] == ["red", " took the lead at move 21 and kept it"]
    ending = describe_ending({**replay, "end": "returned"}, Rules.named("legacy"))
    assert ending["reason"][1].startswith("Enough food eaten")


def test_both_sides_can_score_in_one_move():
    playback = build_playback(match(EATS_UNDER_A_GHOST, rules="points-for-kills"))
    assert [list(decode_runs(points))[-1] for points in playback["points"]] == [1, 3]
    assert playback["moments"] == [
        [21, "death", 0, "Agent 0 (red) is eaten, which gives blue 3 points"],
        [21, "lead", 1, "Blue takes the lead by 2"],
    ]


def test_kill_points_are_not_called_food():
    playback = build_playback(match(EATS_UNDER_A_GHOST, rules="modern,kill_points=5"))
    assert "home" not in str([playback["moments"], playback["decided"]])
    assert playback["rules"]["full_title"] == "Modern with 5 points per kill"


def test_a_costly_forfeit_shows_its_points():
    replay = match({0: "E"}, [Fault(Side.RED, 0, 4, FaultKind.CRASH)], "mini-contest")
    assert build_playback(replay)["end"]["headline"] == ("blue", " wins by 100 (forfeit)")


def test_the_debug_log_has_the_readings_and_the_sight_of_the_rules():
    def log(rules):
        return build_debug_log(match({0: "E"}, rules=rules), Side.RED, TeamLog().document())

    assert log("full-sight")["agents"]["0"]["told"] == {}
    assert log("full-sight")["full_sight"]
    assert log("exact-distances")["agents"]["0"]["told"] == {"1": [9], "3": [12]}
    assert "full_sight" not in log("modern")


def test_a_picture_names_only_rules_with_options():
    classic, modern, other = (
        Image.open(BytesIO(render_still(match({0: "E"}, rules=rules)))).convert("RGB")
        for rules in ("classic", "modern", "full-sight")
    )
    assert ImageChops.difference(classic, modern).getbbox() is None
    assert ImageChops.difference(classic, other).getbbox()[3] <= HEADER_HEIGHT


def test_standing_still_is_noticed_in_a_short_match():
    replay = match({0: "-" * 100})
    assert list(idle_warnings(replay, Side.RED)) == [
        "Both agents stood still for 100 moves in a row."
    ]
