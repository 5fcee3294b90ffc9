"""Benchmark of the CPU time of jobs, trial matches and the start of `play`, against 6d10c03d.

    python -m benchmarks match_costs

It needs the Git history. Each version has one long-lived process, as on a site. The two take turns
at the same work, in alternating order, and must make the same moves. A figure is the median of the
rounds' ratios, and each round has its own seed.

- A job is three full matches, the validation of the result, and the GIF with its still.
- The ordinary jobs are a round robin of a reflex agent that prints, a path planner and a tracker.
- The trial matches are those of the reflex agent against each team of the ladder.
- The start of `play` is the whole command for a match of four moves.
- Memory is the peak of each process. The teams are in `students/`.
"""

from __future__ import annotations

import json
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from itertools import combinations
from pathlib import Path
from statistics import median
from typing import Any

from benchmarks._against_release import ROOT, checkout, cpu_seconds, environment
from pacman_engine.trials.ladder import LADDER

REFERENCE = "6d10c03d"
ORDINARY, SEARCH = ("reflex", "astar", "tracking"), "lookahead"
TARGETS = {"ordinary jobs": 0.75, "jobs with a search team": 0.85, "trial matches": 0.65}
MAX_START_RATIO, MAX_MEMORY_RATIO = 0.7, 1.1
ROUNDS, STARTS, LENGTH, SHORTEST = 5, 40, 1200, 4
Work = list[Any]
Worker = subprocess.Popen[str]


def work_of(seed: str) -> dict[str, list[Work]]:
    ordinary, search, trials = TARGETS
    return {
        ordinary: [["job", *pair, seed, LENGTH] for pair in combinations(ORDINARY, 2)],
        search: [["job", SEARCH, ORDINARY[0], seed, LENGTH]],
        trials: [["trial", ORDINARY[0], opponent, seed] for opponent in LADDER],
    }


def run() -> Iterable[dict[str, Any]]:
    with tempfile.TemporaryDirectory() as name, ExitStack() as stack:
        folder = Path(name)
        trees = (ROOT, checkout(REFERENCE, folder / "reference"))
        cpu_seconds(trees, folder, "baseline", SHORTEST)  # builds the images and the bytecode
        starts = [
            cpu_seconds(trees[::order], folder, "baseline", SHORTEST)[::order]
            for order in (1, -1) * (STARTS // 2)
        ]
        yield from _figures("start of play", starts, MAX_START_RATIO)
        workers = [stack.enter_context(worker_for(tree, folder)) for tree in trees]
        warm_up = ["job", *ORDINARY[:2], "0", SHORTEST]
        take_turns(workers, [warm_up])
        rounds = [
            {
                title: take_turns(workers, work, number)
                for title, work in work_of(str(number)).items()
            }
            for number in range(ROUNDS)
        ]
        for title, target in TARGETS.items():
            yield from _figures(title, [one[title] for one in rounds], target)
        ours, theirs = (ask(worker, warm_up)[2] for worker in workers)
        yield _ratio("peak memory", ours / theirs, MAX_MEMORY_RATIO)


@contextmanager
def worker_for(tree: Path, folder: Path) -> Iterator[Worker]:
    command = [sys.executable, "-P", str(ROOT / "benchmarks" / "_match_worker.py")]
    variables, pipe = environment(folder) | {"PYTHONPATH": str(tree)}, subprocess.PIPE
    with subprocess.Popen(command, env=variables, stdin=pipe, stdout=pipe, text=True) as worker:
        yield worker


def ask(worker: Worker, work: Work) -> Any:
    """Return the CPU seconds of the work, its matches' digests, and the peak memory so far."""
    assert worker.stdin is not None
    assert worker.stdout is not None
    print(json.dumps(work), file=worker.stdin, flush=True)
    return json.loads(worker.stdout.readline())


def take_turns(workers: Sequence[Worker], work: Sequence[Work], first: int = 0) -> list[float]:
    """Return each worker's CPU seconds for all the work."""
    seconds = dict.fromkeys(workers, 0.0)
    for number, one in enumerate(work, first):
        answers = {worker: ask(worker, one) for worker in workers[:: -1 if number % 2 else 1]}
        if len({tuple(answer[1]) for answer in answers.values()}) != 1:
            raise AssertionError(f"The versions play {one} differently.")
        for worker, answer in answers.items():
            seconds[worker] += answer[0]
    return [*seconds.values()]


def _figures(title: str, pairs: Sequence[Sequence[float]], target: float) -> list[dict[str, Any]]:
    ratios = [ours / theirs for ours, theirs in pairs]
    return [
        _ratio(title, median(ratios), target),
        {"name": f"{title}, lowest ratio", "value": min(ratios), "unit": "x"},
        {"name": f"{title}, highest ratio", "value": max(ratios), "unit": "x"},
        {"name": f"{title}, per round", "value": median(pair[0] for pair in pairs), "unit": "s"},
    ]


def _ratio(title: str, value: float, target: float) -> dict[str, Any]:
    return {"name": f"{title} / {REFERENCE}", "value": value, "unit": "x", "at_most": target}
