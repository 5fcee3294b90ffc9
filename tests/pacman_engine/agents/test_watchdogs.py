"""Watchdogs in a match, as students write them: on time, and free until then."""

from __future__ import annotations

import textwrap
from statistics import mean

import pytest

from pacman_engine.layout import load_layout
from pacman_engine.referee import Contestant, MatchSpec, play_match
from pacman_engine.rules import Rules
from pacman_engine.teams.backends import opener
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND

MOVES = 24
HEAD = """
import signal, threading, time
from concurrent.futures import ThreadPoolExecutor
from captureAgents import CaptureAgent

def createTeam(first, second, isRed):
    return [Agent(first), Agent(second)]

class Late(Exception):
    pass

def late(number, frame):
    raise Late

class Agent(CaptureAgent):
    moves = 0

    def search(self, state):
        while True:
            self.best = state.getLegalActions(self.index)[0]
"""


def play(body, moves=MOVES):
    """A match of a team with ``body`` in its class against itself."""
    source = HEAD + textwrap.indent(textwrap.dedent(body), "    ")
    archive = TeamArchive({"myTeam.py": source.encode()}, "myTeam.py")
    sides = [Contestant(name, opener("wasm", archive), {}) for name in ("red", "blue")]
    spec = MatchSpec(
        layout=load_layout("glowworm"),
        rules=Rules.named("modern"),
        seed="7",
        starter=0,
        length=moves,
    )
    return play_match(spec, *sides)


def seconds(record):
    """What each move took."""
    return [fuel / FUEL_PER_SECOND for fuel in record.fuel["moves"]]


GREEDY = """
def chooseAction(self, state):
    {before}
    dots = self.getFood(state).asList()
    best, least = "Stop", 9999
    for action in state.getLegalActions(self.index):
        {inside}
        there = state.generateSuccessor(self.index, action).getAgentPosition(self.index)
        distance = min(self.getMazeDistance(there, dot) for dot in dots)
        if distance < least:
            best, least = action, distance
    {after}
    return best
"""


def test_an_agent_whose_watchdog_is_cancelled_in_time_moves_as_without_one():
    plain = play(GREEDY.format(before="pass", inside="pass", after="pass"))
    watched = play(
        GREEDY.format(
            before="late = threading.Event(); dog = threading.Timer(0.9, late.set); dog.start()",
            inside="if late.is_set(): break",
            after="dog.cancel()",
        )
    )
    assert watched.replay["moves"] == plain.replay["moves"]
    assert len(set(plain.replay["moves"])) > 2
    assert mean(seconds(watched)) - mean(seconds(plain)) < 0.001


TIMED = {
    "a call of a pool": """
        with ThreadPoolExecutor() as pool:
            try:
                pool.submit(self.search, state).result(timeout=0.05)
            except TimeoutError:
                return self.best
    """,
    "a thread": """
        thread = threading.Thread(target=self.search, args=(state,), daemon=True)
        thread.start()
        thread.join(0.05)
        return self.best if thread.is_alive() else "Stop"
    """,
    "an alarm": """
        signal.signal(signal.SIGALRM, late)
        signal.setitimer(signal.ITIMER_REAL, 0.05)
        try:
            self.search(state)
        except Late:
            return self.best
        finally:
            signal.setitimer(signal.ITIMER_REAL, 0)
    """,
    "a timer": """
        self.late = []
        threading.Timer(0.05, self.late.append, (True,)).start()
        while not self.late:
            best = state.getLegalActions(self.index)[0]
        return best
    """,
}


@pytest.mark.slow
@pytest.mark.parametrize("name", TIMED)
def test_a_search_without_end_ends_when_its_time_is_over(name):
    record = play("def chooseAction(self, state):" + textwrap.indent(TIMED[name], "    "), 8)
    assert record.replay["faults"] == [], record.logs
    assert "-" not in record.replay["moves"]
    assert all(0.05 < taken < 0.053 for taken in seconds(record)), seconds(record)


def test_a_timer_that_is_left_over_goes_on_with_the_next_move():
    record = play(
        """
        def chooseAction(self, state):
            if self.moves == 0:
                threading.Timer(0.05, self.ring).start()
            self.moves += 1
            end = time.time() + 0.02
            while time.time() < end:
                pass
            return "Stop"

        def ring(self):
            print("agent", self.index, "move", self.moves)
        """,
        12,
    )
    # Both agents of a team share the clock: a move of each takes 0.02 seconds.
    assert record.logs["red"]["stdout"] == "agent 0 move 2\nagent 2 move 2\n"
