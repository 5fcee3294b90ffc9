"""Tests that the search after a match blames the right source line for a timeout."""

from __future__ import annotations

import json
from copy import deepcopy

import pytest

from pacman_engine.layout import load_layout
from pacman_engine.match import timeout_search
from pacman_engine.match.game import Game
from pacman_engine.match.referee import Contestant, play_match
from pacman_engine.match.timeout_search import TeamTimeouts
from pacman_engine.runtime import current_image
from pacman_engine.teams.backends import opener
from pacman_engine.teams.diagnosis.timeout_location import Cause, location_in, with_location
from pacman_engine.teams.faults import Side
from pacman_engine.teams.helper_teams import IdleTeam
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.runners.wasm import WasmTeam
from pacman_engine.trials.standalone_match import spec_of

from .timeout_teams import LOOP, assert_names_line, team

LIMITS = TimeLimits(startup=0.4, move=0.3, warning=0.3, final=0.3)
CASES = {
    "loop around a helper": (Cause.WHILE_LOOP, LOOP),
    "empty loop": (Cause.WHILE_LOOP, "while True: pass  # here"),
    "loop around an inner loop": (
        Cause.WHILE_LOOP,
        """
        while state:  # here
            for i in range(3000):
                x = i * i
        """,
    ),
    "inner loop": (
        Cause.WHILE_LOOP,
        """
        for i in range(50):
            while i:  # here
                i += -1 if i < 30 else 0
        """,
    ),
    "loop in a later call of a helper": (
        Cause.WHILE_LOOP,
        """
        def count_down(n):
            while n:  # here
                n -= 2
        for n in [100] * 30 + [101]:
            count_down(n)
        """,
    ),
    "loop after a long search": (
        Cause.WHILE_LOOP,
        f"for _ in range(250):\n    helper(3000)\n{LOOP}",
    ),
    "loop that catches everything": (
        Cause.WHILE_LOOP,
        """
        while True:  # here
            try:
                helper(None)
            except:
                continue
        """,
    ),
    "loop that prints and draws": (
        Cause.WHILE_LOOP,
        """
        while True:  # here
            print("x" * 500)
            self.debugDraw([(1, 1)], (1, 0, 0))
        """,
    ),
    "loop that sleeps": (Cause.WHILE_LOOP, "while True:  # here\n    time.sleep(0.05)"),
    "loop around library code": (
        Cause.WHILE_LOOP,
        "while True:  # here\n    state.generateSuccessor(self.index, 'Stop')",
    ),
    "endless generator": (
        Cause.WHILE_LOOP,
        """
        def numbers():
            while True:  # here
                yield 1
        sum(n for n in numbers())
        """,
    ),
    "slow loop": (Cause.FOR_LOOP, "for _ in range(10**6):  # here\n    helper()"),
    "recursion": (
        Cause.RECURSION,
        """
        def search(depth):
            best = helper(5)
            for _ in range(4 if depth else 0):
                best = max(best, search(depth - 1))  # here
            return best
        search(14)
        """,
    ),
    "recursion without a loop": (
        Cause.RECURSION,
        """
        def fib(n):
            return n if n < 2 else fib(n - 1) + fib(n - 2)  # here
        fib(60)
        """,
    ),
    "long library call": (Cause.LINE, "helper()\nsum(range(10**12))  # here\nhelper()"),
    "library call in a loop": (
        Cause.LINE,
        "for n in (1, 2, 3, 12):\n    helper()\n    sum(range(10**n))  # here",
    ),
    "sleep": (Cause.LINE, "helper()\ntime.sleep(60)  # here"),
    "comprehension": (Cause.LINE, "max(helper() for _ in range(10**9))  # here"),
}


def play(archive, limits=LIMITS, options=None):
    """Play `archive` as blue against an idle team."""
    board, image = load_layout("glowworm"), current_image()
    match = {"board": board.name, "layout": board.text, "seed": "1"}
    own = Contestant("Mine", opener("wasm", archive, image), options or {})
    return play_match(
        spec_of(match, image, Game(length=24)), Contestant("Idle", IdleTeam, {}), own, limits=limits
    )


def locate(archive, record, options=None):
    timeouts = TeamTimeouts(archive, current_image(), options or {})
    return timeouts.locate(record.replay, Side.BLUE, record.logs[Side.BLUE])


def located_fault(archive, limits=LIMITS, options=None):
    record = play(archive, limits, options)
    return with_location(record.logs[Side.BLUE]["fault"], locate(archive, record, options))


@pytest.mark.parametrize("case", CASES)
def test_the_line_that_needs_fixing_is_blamed(case):
    cause, code = CASES[case]
    archive = team(act=code)
    record = play(archive)
    location = locate(archive, record)
    fault = with_location(record.logs[Side.BLUE]["fault"], location)
    assert_names_line(fault, archive)
    assert location["cause"] == cause
    assert ("infinite loop" in fault["message"]) == (cause is Cause.WHILE_LOOP)


@pytest.mark.parametrize("call", ["load", "create", "start", "final"])
def test_timeouts_outside_a_move_are_located(call):
    archive = team(**{call: LOOP})
    assert_names_line(located_fault(archive), archive)


def test_only_the_message_and_the_traceback_change():
    archive = team(act=LOOP)
    record = play(archive)
    before = deepcopy(record)
    TeamTimeouts(archive, current_image()).update_log(record, Side.BLUE)
    fault = record.logs[Side.BLUE]["fault"]
    assert_names_line(fault, archive)
    assert [frame["function"] for frame in fault["traceback"]] == ["chooseAction", "chooseTarget"]
    assert "chooseTarget" in fault["message"]
    fault.update(message=before.logs[Side.BLUE]["fault"]["message"], traceback=[])
    assert record == before


def test_options_and_the_second_agent_are_repeated():
    archive = team(
        create="Mine.stuck = options['stuck']",
        final="while self.index == self.stuck:  # here\n    pass",
    )
    assert_names_line(located_fault(archive, options={"stuck": 3}), archive)


@pytest.mark.parametrize(
    "code",
    [
        "until = time.time() + 0.15\nwhile time.time() < until:  # here\n    helper()",
        "time.sleep(0.15)  # here",
    ],
)
def test_a_forfeit_by_warnings_names_the_slow_code(code):
    archive = team(act=code)
    fault = located_fault(archive, TimeLimits(warning=0.1))
    assert fault["kind"] == "warnings"
    assert_names_line(fault, archive)
    assert "infinite" not in fault["message"]


def test_a_slow_team_repeats_only_its_last_moves(monkeypatch):
    monkeypatch.setattr(timeout_search, "MAX_MOVES_SECONDS", 0.25)
    archive = team(1, act="time.sleep(0.1)\nwhile state.data.timeleft < 5:  # here\n    pass")
    record, moves, act = play(archive), [], WasmTeam.act
    monkeypatch.setattr(WasmTeam, "act", lambda *args: moves.append(1) or act(*args))
    assert_names_line(
        with_location(record.logs[Side.BLUE]["fault"], locate(archive, record)), archive
    )
    assert len(moves) <= 4


@pytest.mark.parametrize("other", [{}, {"act": "1 / 0"}, {"load": "1 / 0"}, {"start": LOOP}])
def test_no_line_is_blamed_unless_the_same_call_times_out_again(other, monkeypatch):
    monkeypatch.setattr(timeout_search, "MAX_SECONDS", 1.0)
    assert locate(team(**other), play(team(act="time.sleep(9)"))) is None


def test_a_call_is_not_blamed_for_the_time_that_loading_took():
    archive = team(load="time.sleep(0.3)", create="time.sleep(9)")
    assert locate(archive, play(archive)) is None


def test_an_image_without_a_sampler_gives_no_line():
    without = "import pacman_engine.teams.runners.wasm_guest as g; del g._SandboxServer._sample"
    archive = team(load=without, act="time.sleep(9)")
    record = play(archive)
    assert record.logs[Side.BLUE]["fault"]["kind"] == "move_time"
    assert locate(archive, record) is None


def test_a_crash_is_not_searched(monkeypatch):
    archive = team(start="raise ValueError('final was not done after 3 s.')")
    record = play(archive)
    monkeypatch.delattr(WasmTeam, "load")
    assert locate(archive, record) is None


@pytest.mark.parametrize(
    "sample",
    [
        *("", "{", "[" * 5000, "null", '["1", []]', "[1, {}]", "[1, [7]]", f"[{10**400}, []]"),
        json.dumps([1, [["/home/other.py", "f", 1, True, 1, 1]]]),
        json.dumps([1, [["/home/a.py", "f", "1", True, 1, 1]]]),
        json.dumps([1, [["/home/a.py", "f", 1, True, 1]]]),
    ],
    ids=lambda sample: sample[:50],
)
def test_a_malformed_sample_gives_no_line(sample):
    assert location_in(sample, 1.0, {"a.py": b"pass"}) is None
