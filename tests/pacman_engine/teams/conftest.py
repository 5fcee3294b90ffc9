"""Helpers and fixtures that build teams from source text and run them in jailed processes."""

from __future__ import annotations

import os
import subprocess
import sys
import textwrap
from dataclasses import replace
from time import monotonic

import pytest

from pacman_engine.layout import Layout
from pacman_engine.observation import observe
from pacman_engine.rules import Rules
from pacman_engine.state import State
from pacman_engine.teams.diagnosis.hint_codes import HintCode, parse_hint
from pacman_engine.teams.interface import TeamFault, TeamSetup
from pacman_engine.teams.runners.native import JailedTeam
from pacman_engine.teams.upload.archive import TeamArchive
from tests.timeouts import LONG_TIMEOUT

BOARD = """\
%%%%%%%%%%
%3 .  . 4%
%  .  .  %
%1 .  . 2%
%%%%%%%%%%
"""
PREAMBLE = """\
import os, sys, time, signal, random
from captureAgents import CaptureAgent
def createTeam(first, second, isRed, **options):
    return [Agent(first), Agent(second)]
class Agent(CaptureAgent):
    def chooseAction(self, state):
        return attack(self, state)
"""
# Agent code that uses 0.3 seconds of CPU time, regardless of wall-clock time.
WORK = "until = time.process_time() + 0.3\nwhile time.process_time() < until: pass\nreturn 'Stop'"
_BUSY_THRESHOLD = 1.2  # seconds; above WORK's CPU time, below its wall time on a busy core
_TRIES = 5


def archive_of(source, **files):
    """Build a team archive with `source` as `myTeam.py`.

    Each keyword argument adds a file. A double underscore in the keyword becomes a dot.
    """
    extra = {name.replace("__", "."): textwrap.dedent(text) for name, text in files.items()}
    texts = {"myTeam.py": textwrap.dedent(source), **extra}
    return TeamArchive({name: text.encode() for name, text in texts.items()}, "myTeam.py")


def attacker(body, **files):
    """Build a team whose agents run `body` as the function `attack(agent, state)` on every move."""
    function = "def attack(agent, state):\n" + textwrap.indent(textwrap.dedent(body), "    ")
    return archive_of(PREAMBLE + function, **files)


def setup(**options):
    return TeamSetup(
        red=True,
        layout=Layout.parse(BOARD, "test"),
        rules=Rules.named("modern"),
        length=100,
        random_key="key",
        options=options,
    )


def initial():
    return State.initial(Layout.parse(BOARD, "test"), Rules.named("modern"), 100)


def observation(agent=0):
    return observe(initial(), agent, (0, 0, 0, 0))


class Play:
    """A context manager that opens teams in jailed processes and closes them on exit."""

    def __init__(self):
        self.teams = []

    def __enter__(self):
        return self

    def __exit__(self, *error):
        for team in self.teams:
            team.close()

    def open(self, archive, limits=None, *, patient=True, seconds=2_000.0, **kwargs):
        about = replace(setup(), patient=patient, seconds=seconds)
        team = JailedTeam(archive, about, limits, **kwargs)
        self.teams.append(team)
        return team

    def ready(self, archive, limits=None, **kwargs):
        """Open, load and create a team, start its first agent and return the team."""
        team = self.open(archive, limits, **kwargs)
        team.load(LONG_TIMEOUT)
        team.create(LONG_TIMEOUT)
        team.start(0, initial(), LONG_TIMEOUT)
        return team

    def move(self, body, **files):
        """Run one move of an agent whose `attack` function is `body`, and return the action."""
        team = self.ready(attacker(body, **files))
        return team.act(0, observation(), LONG_TIMEOUT)[0]


def fault_of(call):
    """Assert that `call` raises `TeamFault`, and return the fault."""
    with pytest.raises(TeamFault) as caught:
        call()
    return caught.value


def move_fault(play, body, seconds=LONG_TIMEOUT, limits=None, **files):
    """Return the fault from the first move of an agent whose `attack` function is `body`."""
    team = play.ready(attacker(body, **files), limits)
    return fault_of(lambda: team.act(0, observation(), seconds))


def assert_cpu_wait_is_not_charged(team):
    """Assert that a team's move time excludes the time spent waiting for a busy CPU core.

    The team must run the code in `WORK`. The check is retried, because the agent's clock runs until
    its reply is read, and the test process may be descheduled at that moment.
    """
    for _ in range(_TRIES):
        began = monotonic()
        action, seconds = team.act(0, observation(), LONG_TIMEOUT)
        lasted = monotonic() - began
        assert action == "Stop"
        if 0.29 < seconds < _BUSY_THRESHOLD < lasted:
            return
    pytest.fail(f"{seconds:.2f} of {lasted:.2f} seconds were the agent's own")


@pytest.fixture
def play():
    with Play() as player:
        yield player


@pytest.fixture
def process_exists():
    """Return a function that checks if a process ID exists and is not a zombie."""

    def is_living(pid):
        try:
            with open(f"/proc/{pid}/stat") as file:
                return file.read().rsplit(")", 1)[1].split()[0] != "Z"
        except OSError:
            return False

    assert is_living(os.getpid())
    return is_living


@pytest.fixture
def busy_core():
    """Keep one CPU core busy, and yield a function that pins a process ID to that core."""
    core = {min(os.sched_getaffinity(0))}
    # Each process gets its own session, like the team, because Linux shares CPU time between
    # sessions.
    others = [
        subprocess.Popen(
            [sys.executable, "-S", "-c", "print(flush=True)\nwhile True: pass"],
            stdout=subprocess.PIPE,
            start_new_session=True,
        )
        for _ in range(5)
    ]
    for other in others:
        other.stdout.readline()  # wait until the busy loop starts
        os.sched_setaffinity(other.pid, core)
    yield lambda pid: os.sched_setaffinity(pid, core)
    for other in others:
        other.kill()
        other.communicate()


def assert_hint(stored: str, expected: str) -> None:
    """Assert that the stored error hint matches `expected`.

    `expected` is the hint's code, optionally followed by a space and text that the hint must
    contain.
    """
    code, _, fact = expected.partition(" ")
    hint = parse_hint(stored)
    assert hint.code is HintCode(code), stored
    assert fact in hint.text, stored
