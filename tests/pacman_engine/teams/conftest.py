"""Teams written as text in the tests, each run where it can harm nobody."""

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
from tests.timeouts import PLENTY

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
# Three tenths of a second of the processor, however long that takes.
WORK = "until = time.process_time() + 0.3\nwhile time.process_time() < until: pass\nreturn 'Stop'"
_CROWDED = 1.2  # seconds: more than that work takes, less than it lasts in a crowd
_TRIES = 5


def archive_of(source, **files):
    """A team whose myTeam.py is ``source``; other files by name with __ for a dot."""
    extra = {name.replace("__", "."): textwrap.dedent(text) for name, text in files.items()}
    texts = {"myTeam.py": textwrap.dedent(source), **extra}
    return TeamArchive({name: text.encode() for name, text in texts.items()}, "myTeam.py")


def attacker(body, **files):
    """A team whose agents run ``body``, the text of a function attack(agent, state), each move."""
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
    """Opens teams in jailed processes and closes them after the test."""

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
        """An opened team that is loaded, with its first agent started."""
        team = self.open(archive, limits, **kwargs)
        team.load(PLENTY)
        team.create(PLENTY)
        team.start(0, initial(), PLENTY)
        return team

    def move(self, body, **files):
        """What one move of an agent with this ``attack`` body answers."""
        team = self.ready(attacker(body, **files))
        return team.act(0, observation(), PLENTY)[0]


def fault_of(call):
    """The fault that a call to a team ends with."""
    with pytest.raises(TeamFault) as caught:
        call()
    return caught.value


def move_fault(play, body, seconds=PLENTY, limits=None, **files):
    """The fault of the first move of an agent with this ``attack`` body."""
    team = play.ready(attacker(body, **files), limits)
    return fault_of(lambda: team.act(0, observation(), seconds))


def check_waiting_is_free(team):
    """WORK in a crowd lasts long, and little of it is the agent's time.

    Until an answer is read the agent's time goes on, and this process may stand still just then.
    """
    for _ in range(_TRIES):
        began = monotonic()
        action, seconds = team.act(0, observation(), PLENTY)
        lasted = monotonic() - began
        assert action == "Stop"
        if 0.29 < seconds < _CROWDED < lasted:
            return
    pytest.fail(f"{seconds:.2f} of {lasted:.2f} seconds were the agent's own")


@pytest.fixture
def play():
    with Play() as player:
        yield player


@pytest.fixture
def living():
    """Whether a process is there (and no zombie)."""

    def is_living(pid):
        try:
            with open(f"/proc/{pid}/stat") as file:
                return file.read().rsplit(")", 1)[1].split()[0] != "Z"
        except OSError:
            return False

    assert is_living(os.getpid())
    return is_living


@pytest.fixture
def crowd():
    """Processes that keep the first of our processors busy; call it with one to put among them."""
    place = {min(os.sched_getaffinity(0))}
    # In sessions of their own, as the team is: the system shares the time between sessions.
    others = [
        subprocess.Popen(
            [sys.executable, "-S", "-c", "print(flush=True)\nwhile True: pass"],
            stdout=subprocess.PIPE,
            start_new_session=True,
        )
        for _ in range(5)
    ]
    for other in others:
        other.stdout.readline()  # from now on it only takes time
        os.sched_setaffinity(other.pid, place)
    yield lambda pid: os.sched_setaffinity(pid, place)
    for other in others:
        other.kill()
        other.communicate()


def assert_hint(stored: str, expected: str) -> None:
    """Check a stored hint against "code", or against "code fact" if its text must name a fact."""
    code, _, fact = expected.partition(" ")
    hint = parse_hint(stored)
    assert hint.code is HintCode(code), stored
    assert fact in hint.text, stored
