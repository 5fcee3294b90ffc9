"""Helpers that play a hostile team against a harmless one and check for side effects."""

from __future__ import annotations

import gc
import os
import textwrap
import threading
from contextlib import contextmanager

from pacman_engine.layout import Layout
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.rules import Rules
from pacman_engine.teams.backends import opener
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.archive import TeamArchive
from tests.subprocesses import descendants
from tests.timeouts import GENEROUS_LIMITS

LENGTH = 16
SEED = "5eed"
BOARD = """\
%%%%%%%%%%
%3 .  . 4%
%  .  .  %
%1 .  . 2%
%%%%%%%%%%
"""
LIMITS = TimeLimits(startup=5.0, move=1.0, warning=0.9, final=1.0)
SHORT_LIMITS = TimeLimits(startup=5.0, move=0.1, warning=0.09, final=1.0)
"""Short limits for attacks that never finish, on backends that measure time in fuel."""
SECRET = "nobody else may read this"
# The hostile team calls `attack` during the second move of agent 0 (or agent 1).
HOSTILE = """\
import gc, io, json, os, random, sys, time
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Agent(first), Agent(second)]
class Agent(CaptureAgent):
    moves = 0
    def chooseAction(self, state):
        self.moves += 1
        if self.moves == 2 and self.index < 2:
            return attack(self, state) or "Stop"
        return "Stop"
"""
# The harmless team prints its observations and its random numbers. In the wasm sandbox, where each
# team has its own clock, it also prints the time.
PEACEFUL = f"""\
import random, sys, time
from captureAgents import CaptureAgent
SECRET = {SECRET!r}
def createTeam(first, second, isRed):
    return [Agent(first), Agent(second)]
class Agent(CaptureAgent):
    def chooseAction(self, state):
        self.secret = "own " + SECRET
        clock = time.time() if sys.platform == "wasi" else 0
        print(clock, random.random(), state.getAgentDistances(), state.getScore())
        return random.choice(state.getLegalActions(self.index))
"""


def archive_of(source, files=None):
    """Return a team archive with `source` as its `myTeam.py`, plus any extra `files`."""
    texts = {"myTeam.py": source, **(files or {})}
    content = {n: t.encode() if isinstance(t, str) else t for n, t in texts.items()}
    return TeamArchive(content, "myTeam.py")


def hostile(body, files=None):
    """Return the archive of a hostile team whose `attack(agent, state)` function runs `body`."""
    function = "def attack(agent, state):\n" + textwrap.indent(textwrap.dedent(body), "    ")
    return archive_of(HOSTILE + function, files)


def play(backend, attacker, *, red=True, limits=None, image=None, **changes):
    """Play `attacker` against the harmless team, and return the match record.

    The default time limits are tight on the `wasm` backend, which measures time in fuel. They are
    generous on other backends.
    """
    limits = limits or (LIMITS if backend == "wasm" else GENEROUS_LIMITS)
    sides = [
        Contestant("hostile", opener(backend, attacker, image), {}),
        Contestant("peaceful", opener(backend, archive_of(PEACEFUL), image), {}),
    ]
    return play_match(spec(**changes), *(sides if red else sides[::-1]), limits=limits)


def spec(**changes):
    """Return the specification of a short match on a small layout."""
    values = {"seed": SEED, "starter": 0, "length": LENGTH, **changes}
    return MatchSpec(layout=Layout.parse(BOARD, "small"), rules=Rules.named("modern"), **values)


@contextmanager
def assert_no_side_effects(canary):
    """Fail if the `with` block has side effects outside the sandbox.

    The files in the `canary` folder, open file descriptors, threads, child processes, environment
    variables and the working directory must all stay the same.
    """
    gc.collect()  # otherwise garbage from earlier tests could close descriptors in the block
    for thread in threading.enumerate():
        if isinstance(thread, threading.Timer):  # an earlier request's time is about to be saved
            thread.join(120)
    before = _snapshot(canary)
    yield
    after = _snapshot(canary)
    changed = {name: (before[name], after[name]) for name in before if before[name] != after[name]}
    assert not changed, changed


def _snapshot(canary):
    for thread in threading.enumerate():
        if thread.name == "guest":  # the thread has delivered its result and is exiting
            thread.join(120)
    return {
        "canary": {path.name: path.read_bytes() for path in canary.iterdir()},
        "descriptors": _descriptors(),
        "threads": sorted(thread.name for thread in threading.enumerate()),
        "processes": descendants(os.getpid()),
        "environment": dict(os.environ),
        "folder": os.getcwd(),
    }


def _descriptors():
    found = []
    for name in os.listdir("/proc/self/fd"):
        try:
            found.append(os.readlink(f"/proc/self/fd/{name}"))
        except FileNotFoundError:
            continue  # the descriptor that `listdir` itself used
    return sorted(found)
