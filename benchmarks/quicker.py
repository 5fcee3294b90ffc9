"""Benchmark of `play` against release 25f102c3: the CPU time of its start-up and of full matches.

    python -m benchmarks quicker

It needs the Git history and two cores. Both versions run at the same time, so that a change in the
machine's speed affects both. Start-up is a match of four moves. Each team plays against itself, and
must make the same moves in both versions. The teams in `students/` are written in the styles that
cost most in real tournaments.
"""

from __future__ import annotations

import tempfile
from collections.abc import Iterable
from pathlib import Path
from statistics import fmean, median
from typing import Any

from benchmarks._against_release import ROOT, checkout, cpu_seconds

REFERENCE = "25f102c3"
STUDENTS = ("astar", "tracking", "tunnels")
OTHERS = ("search", "baseline")
MAX_MATCH_RATIO, MAX_START_RATIO = 0.8, 0.7
ROUNDS, LENGTH, SHORTEST = 9, 1200, 4


def run() -> Iterable[dict[str, Any]]:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        trees = (ROOT, checkout(REFERENCE, folder / "reference"))
        cpu_seconds(
            trees, folder, "baseline", SHORTEST
        )  # builds the images and compiles the bytecode
        starts = [cpu_seconds(trees, folder, "baseline", SHORTEST) for _ in range(3 * ROUNDS)]
        ratio = median(ours / theirs for ours, theirs in starts)
        yield _ratio("start-up of play", ratio, at_most=MAX_START_RATIO)
        our_start, their_start = map(median, zip(*starts, strict=True))
        matches = {}
        for team in (*STUDENTS, *OTHERS):
            pairs = [cpu_seconds(trees, folder, team, LENGTH) for _ in range(ROUNDS)]
            yield _ratio(f"{team}, whole command", median(ours / theirs for ours, theirs in pairs))
            matches[team] = median((a - our_start) / (b - their_start) for a, b in pairs)
            yield _ratio(f"{team}, without start-up", matches[team])
        mean = fmean(matches[team] for team in STUDENTS)
        yield _ratio("mean of the first three", mean, at_most=MAX_MATCH_RATIO)


def _ratio(name: str, value: float, **target: float) -> dict[str, Any]:
    return {"name": f"{name} / {REFERENCE}", "value": value, "unit": "x", **target}
