"""Tests that every backend records an agent's output and debug drawings per call."""

from __future__ import annotations

import json

import pytest

from pacman_engine.match.log import log_for_display, stored_log
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.match.replay import MAX_LENGTH
from pacman_engine.rules import Rules
from pacman_engine.teams.backends import opener
from pacman_engine.teams.debug_draw import read_drawing
from pacman_engine.teams.helper_teams import IdleTeam
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.runners.output import CAPACITY, OUTPUT_BYTES, OutputByCall
from tests.pacman_engine.teams.conftest import archive_of, setup
from tests.timeouts import GENEROUS_LIMITS, LONG_TIMEOUT

pytestmark = pytest.mark.usefixtures("light_isolation")

CHATTY = """
import sys
from captureAgents import CaptureAgent
from util import Counter
print("loaded", end="")
def createTeam(first, second, isRed):
    print("made")
    return [Agent(first), Agent(second)]
class Agent(CaptureAgent):
    def registerInitialState(self, state):
        CaptureAgent.registerInitialState(self, state)
        print("half a character \\ud83d", self.index, file=sys.stderr, end="")
        self.debugDraw([(1, 1), (2, 1)], [1, 0, 0])
    def chooseAction(self, state):
        if self.index == 0:
            self.debug_draw((3, 2), (0, 0.5, 9), clear=True)
            self.displayDistributionsOverPositions([None, Counter({(8, 1): 3, (8, 2): 1}), None])
            sys.stdout.buffer.write(b"no line\\xff")
        else:
            self.debugClear()
        return "Stop"
    def final(self, state):
        print("the end")
"""


def played(source, backend="none", limits=GENEROUS_LIMITS, length=8):
    """Play the team in `source` as red against an idle team, and return the match record."""
    team = Contestant("team", opener(backend, archive_of(source)), {})
    spec = MatchSpec(setup().layout, Rules.named("modern"), "5eed", 0, length)
    return play_match(spec, team, Contestant("nobody", IdleTeam, {}), limits=limits)


@pytest.mark.parametrize("backend", ["wasm", "native", "process", "none"])
def test_each_call_records_its_own_output_and_drawings(backend):
    log = played(CHATTY, backend).logs["red"]
    first = log["calls"][4]["drawn"]
    assert [
        (c["call"], c["agent"], c["move"], c["stdout"], c["stderr"], c["drawn"])
        for c in log["calls"]
    ] == [
        ("load", 0, 0, "loaded", "", ""),
        ("create", 0, 0, "made\n", "", ""),
        ("start", 0, 0, "", "half a character \\ud83d 0", "cells ff0000 1.1 2.1;"),
        ("start", 2, 0, "", "half a character \\ud83d 2", "cells ff0000 1.1 2.1;"),
        ("act", 0, 0, "no line\ufffd", "", first),
        ("act", 2, 2, "", "", "clear;"),
        ("act", 0, 4, "no line\ufffd", "", first),
        ("act", 2, 6, "", "", "clear;"),
        ("final", 0, 8, "the end\n", "", ""),
        ("final", 2, 8, "the end\n", "", ""),
    ]
    assert log["stdout"] == "".join(call["stdout"] for call in log["calls"])
    drawing = read_drawing(first)
    assert (drawing.cleared, drawing.colours) == (True, {(3, 2): "0080ff"})
    nobody, enemy, *_ = drawing.distributions
    assert (nobody, set(enemy)) == ({}, {(8, 1), (8, 2)})
    assert enemy[8, 1] == pytest.approx(0.75, rel=0.1)


ENDLESS_MOVE = """
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Agent(first), Agent(second)]
class Agent(CaptureAgent):
    def chooseAction(self, state):
        self.debugDraw((1, 1), (1, 1, 1))
        print("I begin")
        while True:
            pass
"""


@pytest.mark.parametrize("backend", ["wasm", "native"])
def test_a_timed_out_move_keeps_its_output_and_drawings(backend):
    record = played(ENDLESS_MOVE, backend, TimeLimits(startup=LONG_TIMEOUT, move=0.5))
    assert record.replay["faults"][0]["kind"] == "move_time"
    (call,) = record.logs["red"]["calls"]
    assert (call["call"], call["stdout"]) == ("act", "I begin\n")
    assert call["drawn"] == "cells ffffff 1.1;"


def by_call(pieces, length=1200):
    """Return the recorded calls of a team that prints one item of `pieces` per move."""
    output = OutputByCall(length)
    for number, piece in enumerate(pieces):
        output.begin("act", 0, 2 * number)
        output.outputs.keep(1, piece)
    return output.so_far().calls


def test_a_flood_in_one_move_leaves_space_for_later_moves():
    line = b"a line of sixty characters, as agents print them every move\n"
    flooded, *others = by_call([b"x" * 10**7, *[line] * 599])
    assert flooded["truncated"]
    assert flooded["stdout"].startswith("xxx")
    assert flooded["stdout"].endswith("xxx")
    assert {call["stdout"] for call in others} == {line.decode()}


def test_a_constant_flood_keeps_the_start_and_end_of_each_move():
    calls = by_call([b"the first" + b"x" * 10**5 + b"the last"] * 600)
    assert len(calls) == 600
    assert all(call["stdout"].startswith("the first") for call in calls)
    assert all(call["stdout"].endswith("the last") for call in calls)
    assert len(json.dumps(calls)) < CAPACITY + 600 * 200


@pytest.mark.parametrize("piece", [b"\x01", b"\xff", "ż".encode(), "🙂".encode(), b'"'])
def test_the_output_limit_applies_to_the_json_encoded_size(piece):
    calls = by_call([piece * 10**5] * 40, length=80)
    texts = [len(json.dumps(call["stdout"])) for call in calls]
    assert sum(texts) <= CAPACITY + 2 * len(texts)
    assert min(texts) > 1_000


def test_large_drawings_in_every_move_are_all_kept():
    spread = "distributions |" + "/".join(["iiiii3" * 5] * 14) + f"||{'i' * 200};"
    output = OutputByCall(1200)
    for number in range(600):
        output.begin("act", 0, 2 * number)
        output.outputs.keep(3, spread.encode())
    assert {call["drawn"] for call in output.so_far().calls} == {spread}


def test_a_log_survives_storing_and_opening():
    log = played(CHATTY).logs["red"]
    assert log_for_display(stored_log(log, by_call=True)) == log
    former = stored_log(log, by_call=False)
    assert "calls" not in former
    assert log_for_display(former) == {**log, "calls": []}


def test_output_joined_from_all_calls_is_also_limited():
    output = OutputByCall(MAX_LENGTH)
    for number in range(8):
        output.begin("act", 0, number)
        output.outputs.keep(1, b"x" * 10**5)
    calls = list(output.so_far().calls)
    whole = log_for_display({"calls": calls})
    assert whole["truncated"]
    assert len(whole["stdout"]) < 2 * OUTPUT_BYTES + 100


NONSENSE = """
class Hostile:
    def __iter__(self): raise ValueError("no")
    def __str__(self): raise ValueError("no")
    __repr__ = __float__ = __int__ = __len__ = __getitem__ = __str__
nan, inf = float("nan"), float("inf")
hostile, endless = Hostile(), iter(int, 1)
cells = [None, 5, "ab", (1,), (1, 2, 3), (nan, 1), (inf, 1), (-1, 1), (10**30, 1), ("a", "b"),
         [], [[]], [None, (1, "x")], hostile, [hostile], (hostile, 1), {}, [(64, 0)], endless]
for cell in cells:
    agent.debugDraw(cell, (1, 1, 1))
for colour in [None, 5, "red", (1, 1), (nan, 0, 0), (1, None, 1), hostile, "#ff0000", (1,) * 9]:
    agent.debugDraw((1, 1), colour)
assert next(endless) == 0
agent.debugDraw([(1, 2)] * 10**6, (-1, 300, 1))
many = Counter({(x, y): 1 for x in range(66) for y in range(48)})
odd = Counter({None: 1, (1, 1): nan})
agent.displayDistributionsOverPositions([many, odd, Counter({(1, 1): -1, (2, 2): 0}), None, many])
return "Stop"
"""


@pytest.mark.parametrize("backend", ["wasm", "none"])
def test_invalid_drawings_are_skipped_without_a_fault(backend):
    source = CHATTY.partition("class Agent")[0] + (
        "class Agent(CaptureAgent):\n"
        "    def chooseAction(agent, state):\n"
        + "".join(f"        {line}\n" for line in NONSENSE.splitlines())
    )
    record = played(source, backend, length=1)
    assert record.replay["faults"] == [], record.logs["red"]["fault"]
    drawing = read_drawing(record.logs["red"]["calls"][-1]["drawn"])
    assert drawing.colours == {(1, 2): "00ffff"}
    assert [len(each) for each in drawing.distributions] == [64 * 48, 0, 0, 0]
