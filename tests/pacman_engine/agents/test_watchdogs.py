"""Tests that students' timers and timeouts fire on time in the sandbox and cost little fuel."""

from __future__ import annotations

import textwrap
from statistics import mean

import pytest

from pacman_engine.layout import load_layout
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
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
    """Play a team against itself in the sandbox. `body` is added to the team's agent class."""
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
    """Return the duration of each move in reference seconds."""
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


def test_a_cancelled_watchdog_does_not_change_the_moves():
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


@pytest.mark.parametrize("name", TIMED)
def test_an_endless_search_is_stopped_by_its_timeout(name):
    record = play("def chooseAction(self, state):" + textwrap.indent(TIMED[name], "    "), 8)
    assert record.replay["faults"] == [], record.logs
    assert "-" not in record.replay["moves"]
    assert all(0.05 < taken < 0.053 for taken in seconds(record)), seconds(record)


def test_a_pending_timer_continues_during_the_next_move():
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
    # Both agents of a team share one clock, and each move takes 0.02 seconds.
    assert record.logs["red"]["stdout"] == "agent 0 move 2\nagent 2 move 2\n"
