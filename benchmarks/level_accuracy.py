"""Benchmark of a level's number of matches, its repeatability and its ranking of teams.

    python -m benchmarks level_accuracy

None of the thirteen teams is on the ladder, and none was used to choose the level's constants. Each
plays `LEVEL_RUNS` trials (default: 8) that differ only in their seeds. Stability counts all pairs
of one team's trials.

The reference is a round robin of these teams with `LEVEL_MATCHES` per pair (default: 24), on all
layouts and both sides. Each run gives one level per team, and Spearman's correlation of those whole
numbers with the round robin is averaged over the runs. `LEVEL_RULES` names another preset.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from itertools import combinations
from pathlib import Path
from statistics import correlation, mean
from typing import Any

from benchmarks._round_robin import round_robin
from pacman_engine.match.game import Game
from pacman_engine.rules import Rules
from pacman_engine.teams.upload.archive import find_team
from pacman_engine.trials.matches import play
from pacman_engine.trials.plan import new_trial, next_match, with_result
from pymw_bridge.interpreter.cpus import usable_cpus

RUNS = int(os.environ.get("LEVEL_RUNS", "8"))
MATCHES = int(os.environ.get("LEVEL_MATCHES", "24"))
GAME = Game(Rules.named(os.environ.get("LEVEL_RULES", "modern")))
_STARTER = Path(__file__).parents[1] / "pacman_engine" / "cli" / "local" / "starters" / "classic"
_STUDENTS = ("tracking", "astar", "minimax", "search", "switcher", "tunnels", "weights")
TEAMS = {
    **{name: str(Path(__file__).parent / "students" / f"{name}.py") for name in _STUDENTS},
    **{name: name for name in ("sentinels", "greedy", "pathfinder", "homebound", "capsule_hunter")},
    "starter": str(_STARTER),
}
MAX_MEAN_MATCHES, MAX_MATCHES, MAX_UNSTABLE_PERCENT = 30, 40, 5
MIN_CORRELATION = 0.75
"""A guard against a decline, not a goal. No other formula that was tried ranks clearly better."""


def _trial(run: tuple[str, int]) -> tuple[int, int]:
    """Return the level and the number of matches."""
    team, trial = find_team(TEAMS[run[0]]), new_trial(game=GAME.document(), seed=f"run{run[1]}-")
    while match := next_match(trial):
        trial = with_result(trial, play(match, team, backend="none", game=GAME))
    return trial["level"]["beats"], len(trial["matches"])


def _ranks(values: Sequence[float]) -> list[float]:
    """Equal values share the mean of their ranks."""
    return [sum((other < one) + (other == one) / 2 for other in values) for one in values]


def run() -> Iterator[dict[str, Any]]:
    with ProcessPoolExecutor(usable_cpus()) as pool:
        runs = {name: pool.map(_trial, [(name, run) for run in range(RUNS)]) for name in TEAMS}
        percent = list(round_robin(pool, list(TEAMS.values()), MATCHES, GAME).values())
        trials = {name: list(found) for name, found in runs.items()}
    levels = {name: [level for level, _ in found] for name, found in trials.items()}
    for (name, found), score in zip(levels.items(), percent, strict=True):
        yield {"name": f"reference: {name} in the round robin", "value": score, "unit": "%"}
        yield {"name": f"{name}: lowest level", "value": min(found)}
        yield {"name": f"{name}: mean level", "value": mean(found)}
        yield {"name": f"{name}: highest level", "value": max(found)}
    counts = [count for found in trials.values() for _, count in found]
    yield {"name": "matches per level", "value": mean(counts), "at_most": MAX_MEAN_MATCHES}
    yield {"name": "most matches", "value": max(counts), "at_most": MAX_MATCHES}
    pairs = [pair for found in levels.values() for pair in combinations(found, 2)]
    yield {
        "name": "pairs two or more levels apart",
        "value": 100 * mean(abs(one - other) >= 2 for one, other in pairs),
        "unit": "%",
        "at_most": MAX_UNSTABLE_PERCENT,
    }
    by_run = zip(*levels.values(), strict=True)
    correlations = [correlation(_ranks(found), _ranks(percent)) for found in by_run]
    yield {"name": "rank correlation", "value": mean(correlations), "at_least": MIN_CORRELATION}
    yield {"name": "rank correlation, worst run", "value": min(correlations)}
    means = [mean(found) for found in levels.values()]
    yield {
        "name": "reference: rank correlation, mean of all runs",
        "value": correlation(_ranks(means), _ranks(percent)),
    }
