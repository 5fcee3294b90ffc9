"""Benchmark of the sandbox's overhead: per move, at start-up, in memory and in full matches.

    python -m benchmarks sandbox

It measures CPU time, because other work may be running, and alternates between the variants that it
compares. The layout caches are cleared before each match, so a match without a sandbox starts as it
would in a new process.
"""

from __future__ import annotations

import statistics
import subprocess
import sys
from collections.abc import Callable, Iterable
from time import process_time, thread_time
from typing import Any

from benchmarks._original_engine import original
from pacman_engine.agent_api import place
from pacman_engine.agent_api.neighbours import neighbour_table
from pacman_engine.distances import distances_of
from pacman_engine.layout import Layout, load_layout
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.observation import Observation, observe
from pacman_engine.rules import MODERN
from pacman_engine.runtime import Image, current_image
from pacman_engine.state import State
from pacman_engine.teams.backends import opener
from pacman_engine.teams.interface import Team, TeamSetup
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pymw_bridge.interpreter import wasm
from pymw_bridge.interpreter.guest_thread import in_guest_thread

MAX_MOVE_OVERHEAD_US, MAX_MATCH_START_MS, MAX_GUEST_START_MS, MAX_MEMORY_MB = 100, 30, 50, 120
MAX_RATIO_TO_ORIGINAL, MAX_RATIO_TO_UNSANDBOXED = 1.0, 4.0
ROUNDS, MOVES, LENGTH = 5, 1_000, 1_200
TEAMS = (
    "baseline",
    "capsule_hunter",
    "greedy",
    "homebound",
    "pathfinder",
    "sentinels",
    "tactician",
    "wanderer",
)
BOARD = "nightgarden"  # 32x16
REFERENCE = "whole game, 1200 moves, stock baseline against itself, 32x16"
IDLE = TeamArchive(
    {
        "myTeam.py": b"""
from captureAgents import CaptureAgent
def createTeam(firstIndex, secondIndex, isRed):
    return [Idle(firstIndex), Idle(secondIndex)]
class Idle(CaptureAgent):
    def registerInitialState(self, gameState):
        pass
    def chooseAction(self, gameState):
        return 'Stop'
"""
    },
    "myTeam.py",
)
Measurement = dict[str, Any]


def run() -> Iterable[Measurement]:
    wasm.prepare(current_image())
    yield from in_guest_thread(_small_costs)
    yield _memory()
    yield from _full_matches()


# -- moves and start-up


def _small_costs() -> list[Measurement]:
    board = load_layout(BOARD)
    return [_overhead(board), _guest_start(), _match_start(board)]


def _setup(board: Layout) -> TeamSetup:
    return TeamSetup(red=True, layout=board, rules=MODERN, length=LENGTH, random_key="5eed")


def _overhead(board: Layout) -> Measurement:
    """Measure the extra CPU time per move in the sandbox, using an agent that does nothing."""
    seen = observe(State.initial(board, MODERN, LENGTH), 0, (0, 0, 0, 0))
    teams = {name: _started_team(name, board) for name in ("wasm", "none")}
    times: dict[str, list[float]] = {name: [] for name in teams}
    for _ in range(MOVES):
        for name, team in teams.items():
            times[name].append(_timed(lambda team=team: _move(team, seen)))
    for team in teams.values():
        team.close()
    extra = statistics.median(times["wasm"]) - statistics.median(times["none"])
    return _measurement(
        "overhead per move, median", 1e6 * extra, "us", at_most=MAX_MOVE_OVERHEAD_US
    )


def _started_team(backend: str, board: Layout) -> Team:
    team = opener(backend, IDLE)(_setup(board))
    _load(team)
    team.start(0, State.initial(board, MODERN, LENGTH), 15)
    return team


def _move(team: Team, seen: Observation) -> None:
    team.act(0, seen, 3)


def _load(team: Team) -> None:
    team.load(15)
    team.create(15)


def _guest_start() -> Measurement:
    """Measure the time to start and close a sandbox when the runtime image is already loaded."""
    image = current_image()

    def open_and_close() -> None:
        wasm.Guest(image, seed=b"seed", write=lambda stream, data: None).close()

    found = statistics.median(_timed(open_and_close) for _ in range(20))
    return _measurement(
        "start of a guest, image loaded", 1e3 * found, "ms", at_most=MAX_GUEST_START_MS
    )


def _match_start(board: Layout) -> Measurement:
    """Measure the time to open both teams of a match, load their files and create their agents."""
    open_team = opener("wasm", find_team("baseline"))

    def start() -> None:
        teams = [open_team(_setup(board)) for _ in range(2)]
        for team in teams:
            _load(team)
            team.close()

    found = statistics.median(_timed(start) for _ in range(10))
    return _measurement(
        "start of a match, two teams", 1e3 * found, "ms", at_most=MAX_MATCH_START_MS
    )


def _timed(call: Callable[[], object]) -> float:
    began = thread_time()
    call()
    return thread_time() - began


# -- memory

_RESIDENT = """
import resource
from benchmarks import sandbox
from pymw_bridge.interpreter import wasm
wasm.prepare(sandbox.current_image())
def resident():
    with open("/proc/self/statm") as file:
        return int(file.read().split()[1]) * resource.getpagesize()
before = resident()
peak = before
def watch(state):
    global peak
    peak = max(peak, resident())
sandbox.match("wasm", "tactician", watch=watch)
print(peak - before)
"""


def _memory() -> Measurement:
    """Measure the peak memory that a match adds to a process with the runtime image loaded."""
    done = subprocess.run(
        [sys.executable, "-c", _RESIDENT], capture_output=True, text=True, check=True
    )
    grown = int(done.stdout) / 1e6
    return _measurement("memory of a match, without the image", grown, "MB", at_most=MAX_MEMORY_MB)


# -- full matches


def match(backend: str, team: str, image: Image | None = None, **options: Any) -> float:
    """Play a team against itself and return the CPU seconds that the match took."""
    board = load_layout(BOARD)
    open_team = opener(backend, find_team(team), image)
    sides = [Contestant(side, open_team, {}) for side in ("red", "blue")]
    spec = MatchSpec(layout=board, rules=MODERN, seed="5eed", starter=0, length=LENGTH)
    _clear_layout_caches()
    began = process_time()
    play_match(spec, *sides, **options)
    return process_time() - began


def _clear_layout_caches() -> None:
    for cached in (distances_of, place._tables, neighbour_table):
        cached.cache_clear()


def _full_matches() -> Iterable[Measurement]:
    reference = original()
    costs = [
        (match("wasm", "baseline"), reference.calibration() * reference.quotient[REFERENCE])
        for _ in range(ROUNDS)
    ]
    ratio = statistics.median(ours / theirs for ours, theirs in costs)
    name = "baseline game / original without sandbox"
    yield _measurement(name, ratio, "x", at_most=MAX_RATIO_TO_ORIGINAL)
    for team in TEAMS:
        pairs = [(match("wasm", team), match("none", team)) for _ in range(ROUNDS)]
        ratio = statistics.median(jailed / free for jailed, free in pairs)
        yield _measurement(
            f"{team} game / without sandbox", ratio, "x", at_most=MAX_RATIO_TO_UNSANDBOXED
        )


def _measurement(name: str, value: float, unit: str, **bounds: float) -> Measurement:
    return {"name": name, "value": value, "unit": unit, **bounds}
