"""The order of the built-in ladder, and the stability of levels under other seeds.

    python -m benchmarks ladder

Each pair of opponents plays `LADDER_MATCHES` (default: 96) on all layouts and both sides. An
opponent's strength is its mean score against the other seven, with half a point for a draw.

Five teams of different strength each play `LADDER_RUNS` trials (default: 10) that differ only
in their seeds. The reference is the same matches, judged by five per opponent at most. Matches run
without the sandbox, which changes no move.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from itertools import combinations, pairwise
from pathlib import Path
from statistics import mean
from typing import Any

from pacman_engine.layout import layout_names
from pacman_engine.teams.upload.archive import find_team
from pacman_engine.trials.ladder import LADDER
from pacman_engine.trials.matches import play
from pacman_engine.trials.plan import Document, new_trial, next_match, with_result
from pacman_engine.trials.records import records_of, result_of
from pymw_bridge.interpreter.cpus import usable_cpus

MATCHES = int(os.environ.get("LADDER_MATCHES", "96"))
RUNS = int(os.environ.get("LADDER_RUNS", "10"))
_STARTER = Path(__file__).parents[1] / "pacman_engine" / "cli" / "local" / "starters" / "classic"
_STUDENTS = Path(__file__).parent / "students"
TEAMS = {
    "starter": str(_STARTER),
    "astar": str(_STUDENTS / "astar.py"),
    **{name: name for name in ("pathfinder", "capsule_hunter", "marauder")},
}
MIN_STEP, MAX_UNSTABLE_PERCENT, MAX_STARTER_LEVEL = 5, 5, 2
_REFERENCE_MATCHES = 5


def _score(pair: tuple[str, str]) -> float:
    """Return the first team's share of the points."""
    team, layouts = find_team(pair[0]), layout_names()
    results = []
    for number in range(MATCHES):
        passes, index = divmod(number, len(layouts))
        side = "blue" if passes % 2 else "red"
        match = {"opponent": pair[1], "board": layouts[index], "side": side, "seed": f"x{number}"}
        results.append(result_of(play(match, team, backend="none")))
    return (mean(results) + 1) / 2


def _trial(run: tuple[str, int]) -> Document:
    team, trial = find_team(TEAMS[run[0]]), new_trial(seed=f"run{run[1]}-")
    while match := next_match(trial):
        trial = with_result(trial, play(match, team, backend="none"))
    return trial


def _short_level(trial: Document) -> int:
    records = records_of(trial)
    return sum(sum(map(result_of, one.matches[:_REFERENCE_MATCHES])) > 0 for one in records)


def _unstable_percent(levels: Sequence[int]) -> float:
    return 100 * mean(abs(one - other) >= 2 for one, other in combinations(levels, 2))


def _order(pool: ProcessPoolExecutor) -> Iterator[dict[str, Any]]:
    pairs = list(combinations(LADDER, 2))
    strength = dict.fromkeys(LADDER, 0.0)
    for (first, second), score in zip(pairs, pool.map(_score, pairs), strict=True):
        strength[first] += 100 * score / (len(LADDER) - 1)
        strength[second] += 100 * (1 - score) / (len(LADDER) - 1)
    for name, percent in strength.items():
        yield {"name": f"score of {name}", "value": percent, "unit": "%"}
    step = min(upper - lower for lower, upper in pairwise(strength.values()))
    yield {"name": "smallest step", "value": step, "unit": "points", "at_least": MIN_STEP}


def _stability(pool: ProcessPoolExecutor, name: str) -> Iterator[dict[str, Any]]:
    trials = list(pool.map(_trial, [(name, run) for run in range(RUNS)]))
    levels = [trial["level"]["beats"] for trial in trials]
    target = {"at_most": MAX_STARTER_LEVEL} if name == "starter" else {}
    yield {"name": f"{name}: lowest level", "value": min(levels)}
    yield {"name": f"{name}: highest level", "value": max(levels), **target}
    yield {"name": f"{name}: matches", "value": mean(len(trial["matches"]) for trial in trials)}
    yield {
        "name": f"{name}: pairs two levels apart",
        "value": _unstable_percent(levels),
        "unit": "%",
        "at_most": MAX_UNSTABLE_PERCENT,
    }
    yield {
        "name": f"reference: {name}, five matches",
        "value": _unstable_percent([_short_level(trial) for trial in trials]),
        "unit": "%",
    }


def run() -> Iterator[dict[str, Any]]:
    with ProcessPoolExecutor(usable_cpus()) as pool:
        yield from _order(pool)
        for name in TEAMS:
            yield from _stability(pool, name)
