"""Tests for a team's debug log: its output, drawings, observations and move times per frame."""

from __future__ import annotations

import json

import pytest

from pacman_engine.match.evidence import build_evidence
from pacman_engine.match.fuel import fuel_document
from pacman_engine.match.log import TeamLog
from pacman_engine.match.playback import as_json, build_debug_log
from pacman_engine.match.playback.debug_log import MAX_TEXT_LENGTH
from pacman_engine.match.playback.rle import decode_runs
from pacman_engine.match.replay import play_through
from pacman_engine.observation import in_sight, match_noise, observe
from pacman_engine.teams.faults import Fault, FaultKind, Side
from pacman_engine.teams.interface import Output
from pacman_engine.teams.limits import TimeLimits
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND
from tests.pacman_engine.match.playback.scripted_replays import match

EMPTY = TeamLog().document()


def call(**changes):
    nothing = {"call": "act", "agent": 0, "move": 4, "stdout": "", "stderr": "", "drawn": ""}
    return {**nothing, "truncated": False, **changes}


def log(*calls):
    written = TeamLog()
    written.printed(Output(calls=calls))
    return written.document()


def logged_calls(*calls):
    """Return the debug log entries for the given calls of the red team."""
    return build_debug_log(match({0: "EEE"}), Side.RED, log(*calls))["calls"]


def with_move_times(replay, seconds):
    """Return a copy of the replay whose evidence records the given move times."""
    fuel = fuel_document([0] * 4, [round(s * FUEL_PER_SECOND) for s in seconds], 0)
    evidence = build_evidence(
        replay,
        backend="wasm",
        pinned={"image": "0" * 64, "wasmtime": "1"},
        archives=["0" * 64] * 2,
        options=[{}, {}],
        limits=TimeLimits(),
        fuel=fuel,
    )
    return {**replay, "evidence": evidence}


@pytest.mark.parametrize("side", list(Side))
def test_the_log_has_the_observations_that_the_referee_sent(side):
    replay = match({0: "EEEEE", 1: "WWW"})
    states = list(play_through(replay))
    notes = json.loads(as_json(build_debug_log(replay, side, EMPTY)))
    for agent, entry in notes["agents"].items():
        assert entry["turns"] == list(range(int(agent), 20, 4))
        for number, turn in enumerate(entry["turns"]):
            known = observe(states[turn], int(agent), match_noise("5eed", turn, int(agent)))
            for enemy, distances in entry["told"].items():
                assert distances[number] == known.distances[int(enemy)]
                seen = list(decode_runs(notes["seen"][enemy]))[turn]
                assert bool(seen) == known.state.agents[int(enemy)].visible
    assert {bool(in_sight(state, 0, 1)) for state in states} == {True, False}


def test_each_move_has_its_time_and_slow_moves_are_highlighted():
    seconds = [0.01] * 12
    seconds[4], seconds[8], seconds[5] = 0.75, 1.5, 0.9
    written = TeamLog()
    written.warn(0, 8, 1.5)
    replay = with_move_times(match({0: "EEE"}), seconds)
    notes = build_debug_log(replay, Side.RED, written.document())
    assert notes["agents"]["0"]["seconds"] == [0.01, 0.75, 1.5]
    assert notes["moments"] == [
        [4, "slow", 0, "Agent 0 took 0.75 s"],
        [8, "warning", 0, "Agent 0 took 1.50 s and got a time warning"],
    ]


def test_a_timed_out_move_is_logged_as_a_turn():
    late = Fault(Side.RED, 0, 12, FaultKind.MOVE_TIME)
    written = TeamLog()
    written.record_move(12, 3.0)
    notes = build_debug_log(match({0: "EEE"}, [late]), Side.RED, written.document())
    assert notes["agents"]["0"]["turns"] == [0, 4, 8, 12]
    assert notes["agents"]["0"]["seconds"] == [None, None, None, 3.0]


def test_control_characters_in_output_are_escaped():
    (one,) = logged_calls(call(stdout="<b>left</b>\t\x1b[2J\u202eright\n", stderr="oh"))
    assert one["stdout"] == "<b>left</b>\t\\x1b[2J\\u202eright\n"
    assert one["stderr"] == "oh"
    assert not one["cut"]


def test_huge_output_is_truncated_with_a_notice():
    (one,) = logged_calls(call(stdout="again\n" * 1_000_000))
    assert one["cut"]
    assert "5,992,000 characters omitted" in one["stdout"]
    assert len(one["stdout"]) < MAX_TEXT_LENGTH + 100


def test_drawings_outside_of_the_board_are_left_out():
    drawn = "clear;cells ff8000 3.4 60.4 3.63;cells 00ff00 60.60;distributions A|5A/63A||;"
    (one,) = logged_calls(call(drawn=drawn))
    assert one["cleared"]
    assert one["coloured"] == {"ff8000": [3 * 6 + 4]}
    assert one["maybe"] == [[0, 10_000], [5 * 6, 10_000], [], []]


def test_calls_of_other_agents_or_unplayed_moves_are_ignored():
    assert logged_calls(call(agent=1, stdout="x"), call(move=13, stdout="x"), call(move=-1)) == []


def test_an_old_log_without_calls_shows_its_output_in_one_entry():
    older = {**{k: v for k, v in EMPTY.items() if k != "calls"}, "stdout": "all of it"}
    (one,) = build_debug_log(match({0: "E"}), Side.BLUE, older)["calls"]
    assert (one["call"], one["stdout"]) == ("match", "all of it")
