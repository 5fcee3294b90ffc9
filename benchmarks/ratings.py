"""How often ratings and comparisons are right, what a rating costs, and what practice does.

    python -m benchmarks ratings

RATING_TERMS terms of 60 teams and TERM_NIGHTS nights are simulated, and as many of one night.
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
NIGHTS = int(os.environ.get("TERM_NIGHTS", "62"))
COMPARISONS = 2000
EVEN = (1, 1, 1)
Figures = Iterator[dict[str, Any]]


def run() -> Figures:
    for what in ("rating", "practice"):
        with fresh_site() as python:
            yield from json.loads(python("-m", "benchmarks.load.ratings", what))
    yield from _comparisons()
    for nights in (1, NIGHTS):
        for what, share in simulation.coverage(TERMS, 60, nights).items():
            held = {
                "name": f"tournament {nights}: {what} inside the interval",
                "value": 100 * share,
                "unit": "%",
            }
            # Places are whole numbers: a range of them holds more often than it must.
            yield {**held, "at_least": 93, **({} if what == "places" else {"at_most": 97})}


def _comparisons() -> Figures:
    lot = random.Random(1)
    for name, chances in (
        ("a third drawn", EVEN),
        ("none drawn", (1, 0, 1)),
        ("most won", (18, 1, 1)),
    ):
        ends = [simulation.comparison(lot, chances, chances) for _ in range(COMPARISONS)]
        wrong = 100 * fmean(verdict in ("better", "worse") for verdict, _ in ends)
        yield {
            "name": f"equal, {name}: reported as different",
            "value": wrong,
            "unit": "%",
            "at_most": 5,
        }
        yield {"name": "… matches", "value": fmean(matches for _, matches in ends)}
    for score, chances in ((60, (8, 5, 2)), (70, (17, 2, 1))):
        ends = [simulation.comparison(lot, EVEN, chances) for _ in range(COMPARISONS)]
        found, matches = 100 * fmean(v == "better" for v, _ in ends), [n for _, n in ends]
        yield {
            "name": f"scores {score}%: reported as better",
            "value": found,
            "unit": "%",
            "at_least": 93,
        }
        yield {"name": "… matches", "value": fmean(matches)}
        yield {"name": "… matches, 95th percentile", "value": quantiles(matches, n=20)[-1]}
