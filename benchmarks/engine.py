"""Benchmark of the engine and its agent API against the original Berkeley engine.

    python -m benchmarks engine

Speed-ups are the original's CPU time divided by this engine's, measured in one process. Each repeat
first calibrates the machine (see `_original_engine`) and then times this engine. The median of the
repeats is reported, so changes in the machine's speed have little effect.
"""

from __future__ import annotations

import gc
import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from time import process_time
from typing import Any

from benchmarks import _api_calls, _full_matches, _plain_python_baselines
from benchmarks._original_engine import Original, original

REPEATS = 5
ROUNDS = 3
MOVES_PER_SECOND = 100_000
IMPORT_MILLISECONDS = 40
STUDENT_IMPORTS = "captureAgents, capture, game, util, distanceCalculator, baselineTeam"


@dataclass(frozen=True, slots=True)
class Case:
    """One timing comparison between this engine and the original Berkeley engine.

    - `original` lists the keys of `_original_engine.QUOTIENT` whose costs add up to the original's
      time.
    - `prepare` returns the function to time, which is called `times` times per round.
    - `shared_work` returns a function for work that is the same in both engines. That work is
      measured on this machine and added to the original's time.
    """

    name: str
    original: tuple[str, ...]
    prepare: Callable[[], Callable[[], object]]
    at_least: float | None
    times: int = 1
    shared_work: Callable[[], Callable[[], object]] | None = None


def _case(name: str, reference: str, make: Callable[[], Any], at_least: float, **more: Any) -> Case:
    return Case(name, (reference,), make, at_least, **more)


MOVE, LIST = "generateSuccessor, 32x16 board", "getBlueFood().asList(), 32x16"
CALLS = [
    _case("deepCopy", "deepCopy, 32x16", _api_calls.deep_copy, 15, times=1000),
    _case(
        "deepCopy, inspected state", "deepCopy, 32x16", _api_calls.deep_copy_used, 15, times=1000
    ),
    _case("makeObservation", "makeObservation, 32x16", _api_calls.observe, 15, times=500),
    _case(
        "makeObservation, inspected state",
        "makeObservation, 32x16",
        _api_calls.observe_used,
        15,
        times=500,
    ),
    _case(
        "makeObservation, 46x26", "makeObservation, 46x26", _api_calls.observe_large, 15, times=500
    ),
    _case("getBlueFood().asList(), first time", LIST, _api_calls.list_food_first, 3, times=300),
    _case("getBlueFood().asList(), repeated", LIST, _api_calls.list_food, 8, times=1000),
    _case("hash(state)", "hash(state), 32x16", _api_calls.hash_state, 5, times=1000),
    _case("str(state)", "str(state), 32x16", _api_calls.print_state, 3, times=300),
    _case("getLegalActions", "getLegalActions", _api_calls.legal, 1, times=3000),
    _case(
        "getLegalActions, inspected state", "getLegalActions", _api_calls.legal_used, 1, times=3000
    ),
    _case("generateSuccessor", MOVE, _api_calls.move, 1.2, times=2000),
    _case("generateSuccessor, moved agent read", MOVE, _api_calls.move_look_one, 1.2, times=2000),
    Case(
        "generateSuccessor, all agents read",
        (MOVE,),
        _api_calls.move_look_agents,
        1,
        2000,
        _api_calls.look_agents,
    ),
    Case(
        "generateSuccessor, all positions read",
        (MOVE,),
        _api_calls.move_look_positions,
        1,
        2000,
        _api_calls.look_positions,
    ),
    Case("generateSuccessor, food listed", (MOVE, LIST, LIST), _api_calls.move_list_food, 1, 1000),
    _case("generateSuccessor, inspected state", MOVE, _api_calls.move_used, 1, times=2000),
    Case(
        "generateSuccessor, inspected state, agents read",
        (MOVE,),
        _api_calls.move_used_look_agents,
        0.8,  # no faster than the original; docs/architecture.md says why
        2000,
        _api_calls.look_agents,
    ),
    _case(
        "all-pairs maze distances, 32x16",
        "all-pairs maze distances, 32x16, 248 free cells",
        _api_calls.distances,
        10,
    ),
    _case(
        "all-pairs maze distances, 46x26",
        "all-pairs maze distances, 46x26, 602 free cells",
        _api_calls.distances_large,
        10,
    ),
]
PLAIN = [
    ("getMazeDistance / two look-ups", _plain_python_baselines.maze_distance, 3),
    ("getLegalNeighbors / testing the cells directly", _plain_python_baselines.neighbours, 1.5),
    ("Queue with 300 items / a deque", _plain_python_baselines.queue, 6),
]
OBSERVED = "whole game, 1200 moves, random agents, observations, 32x16"
BASELINE = "whole game, 1200 moves, stock baseline against itself, 32x16"
GAMES = [
    Case(
        "full match, random agents, full states",
        ("whole game, 1200 moves, random agents, full states, 32x16",),
        _full_matches.random_unobserved,
        None,
    ),
    _case("full match, random agents, observations", OBSERVED, _full_matches.random_observed, 8),
    Case(
        "full match, random agents, with referee", (OBSERVED,), _full_matches.random_refereed, None
    ),
    _case("full match, baseline vs baseline", BASELINE, _full_matches.baseline, 4),
    _case(
        "full match, baseline vs baseline, with referee",
        BASELINE,
        _full_matches.baseline_refereed,
        4,
    ),
]


def run() -> Iterable[dict[str, Any]]:
    """Measure the speed-ups over the original engine, the replay speed and the import time."""
    reference = original()
    rows = [ratio(case, reference) for case in (*CALLS, *GAMES)]
    return [*rows, *(compare_with_plain(*row) for row in PLAIN), resimulation(), import_time()]


def ratio(case: Case, reference: Original) -> dict[str, Any]:
    """Measure how many times faster than the original this engine runs one case."""
    ours = case.prepare()
    shared_work = case.shared_work() if case.shared_work else None
    quotient = sum(reference.quotient[name] for name in case.original)
    ratios = []
    for _ in range(REPEATS):
        theirs = quotient * reference.calibration()
        if shared_work:
            theirs += cpu_seconds(shared_work, case.times)
        ratios.append(theirs / cpu_seconds(ours, case.times))
    found = {"name": case.name, "value": statistics.median(ratios), "unit": "x"}
    return found if case.at_least is None else {**found, "at_least": case.at_least}


def compare_with_plain(
    name: str, make: Callable[[], _plain_python_baselines.Pair], at_most: float
) -> dict[str, Any]:
    """Measure the CPU time of an API call as a multiple of its plain Python equivalent."""
    ours, plain = make()
    ratios = [cpu_seconds(ours, 5000) / cpu_seconds(plain, 5000) for _ in range(REPEATS)]
    return {"name": name, "value": statistics.median(ratios), "unit": "x", "at_most": at_most}


def cpu_seconds(call: Callable[[], object], times: int = 1) -> float:
    """Return the CPU seconds per call, from the fastest of `ROUNDS` rounds of `times` calls."""
    rounds = []
    for _ in range(ROUNDS):
        gc.collect()
        start = process_time()
        for _ in range(times):
            call()
        rounds.append((process_time() - start) / times)
    return min(rounds)


def resimulation() -> dict[str, Any]:
    """Measure how many moves of a replay are re-simulated per second."""
    again, moves = _full_matches.resimulation()
    rates = [moves / cpu_seconds(again) for _ in range(REPEATS)]
    return {
        "name": "re-simulation of a replay",
        "value": statistics.median(rates),
        "unit": "moves/s",
        "at_least": MOVES_PER_SECOND,
    }


def import_time() -> dict[str, Any]:
    """Measure the CPU milliseconds that a new process needs to import the agent API.

    The bytecode is already cached.
    """
    with tempfile.TemporaryDirectory() as bytecode:
        times = [_import_seconds(bytecode) for _ in range(1 + 2 * REPEATS)][1:]
    return {
        "name": "import of the agent API",
        "value": 1000 * statistics.median(times),
        "unit": "ms",
        "at_most": IMPORT_MILLISECONDS,
    }


def _import_seconds(bytecode: str) -> float:
    program = (
        "from time import process_time; start = process_time()\n"
        "from pacman_engine.agent_api.importing import install; install()\n"
        f"import {STUDENT_IMPORTS}; print(process_time() - start)"
    )
    environment = {**os.environ, "PYTHONPYCACHEPREFIX": bytecode}
    environment.pop("PYTHONDONTWRITEBYTECODE", None)
    command = [sys.executable, "-c", program]
    return float(subprocess.run(command, env=environment, capture_output=True, check=True).stdout)
