"""Benchmark of the accuracy of team ratings and of comparisons between two submissions.

    python -m benchmarks ratings

It simulates `RATING_TERMS` academic terms with 60 teams and `TERM_NIGHTS` tournaments each, and the
same number of terms with a single tournament. It also measures the CPU time of computing ratings,
and how much practice matches slow down a tournament.
"""

from __future__ import annotations

import json
import os
import random
from collections.abc import Iterator
from statistics import fmean, quantiles
from typing import Any

from benchmarks.pages import fresh_site
from tests.tournament.results.ratings import simulation

TERMS = int(os.environ.get("RATING_TERMS", "100"))
TERM_RUNS = int(os.environ.get("TERM_NIGHTS", "62"))
COMPARISONS = 2000
EVEN = (1, 1, 1)
Measurements = Iterator[dict[str, Any]]


def run() -> Measurements:
    for what in ("rating", "practice"):
        with fresh_site() as python:
            yield from json.loads(python("-m", "benchmarks.load.rating_costs", what))
    yield from _comparisons()
    for runs in (1, TERM_RUNS):
        for what, share in simulation.coverage(TERMS, 60, runs).items():
            coverage = {
                "name": f"tournament {runs}: {what} inside the interval",
                "value": 100 * share,
                "unit": "%",
            }
            # Ranks are integers, so a rank interval contains the true rank more often than its
            # nominal 95%.
            yield {**coverage, "at_least": 93, **({} if what == "places" else {"at_most": 97})}


def _comparisons() -> Measurements:
    rng = random.Random(1)
    for name, chances in (
        ("a third drawn", EVEN),
        ("none drawn", (1, 0, 1)),
        ("most won", (18, 1, 1)),
    ):
        outcomes = [
            simulation.simulate_comparison(rng, chances, chances) for _ in range(COMPARISONS)
        ]
        wrong = 100 * fmean(verdict in ("better", "worse") for verdict, _ in outcomes)
        yield {
            "name": f"equal, {name}: reported as different",
            "value": wrong,
            "unit": "%",
            "at_most": 5,
        }
        yield {"name": "… matches", "value": fmean(matches for _, matches in outcomes)}
    for score, chances in ((60, (8, 5, 2)), (70, (17, 2, 1))):
        outcomes = [simulation.simulate_comparison(rng, EVEN, chances) for _ in range(COMPARISONS)]
        found, matches = 100 * fmean(v == "better" for v, _ in outcomes), [n for _, n in outcomes]
        yield {
            "name": f"scores {score}%: reported as better",
            "value": found,
            "unit": "%",
            "at_least": 93,
        }
        yield {"name": "… matches", "value": fmean(matches)}
        yield {"name": "… matches, 95th percentile", "value": quantiles(matches, n=20)[-1]}
