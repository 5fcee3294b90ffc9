"""Benchmark of what the statistics add to a match, and of the pages that show them.

    python -m benchmarks statistics_costs

The matches are those of three pairings of built-in teams, on the built-in layouts and on mazes. The
reference is their validation without counting. The pages are measured for a round robin of 200
teams, for one on random mazes, and for a league of 60 runs of 60 teams.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from time import process_time
from typing import Any

from benchmarks.load.sample_job import play_pairing
from benchmarks.pages import fresh_site
from pacman_engine.job import check_result
from pacman_engine.layout import layout_names
from tournament.pipeline.dispatch.validation import validate_result

PAIRINGS = (("baseline", "greedy"), ("wanderer", "tactician"), ("marauder", "courier"))
SITES = {"200 teams": ("200", "1"), "200 on mazes": ("200", "1", "mazes"), "60 runs": ("60", "60")}
MAX_MILLISECONDS, MAX_BYTES, MAX_PAGE_SECONDS = 5, 1000, 0.3
_REPEATS = 7


def run() -> Iterator[dict[str, Any]]:
    yield from match_costs()
    for site, size in SITES.items():
        with fresh_site() as python:
            python("-m", "benchmarks.load.statistics_data", *size)
            costs = json.loads(python("-m", "benchmarks.load.page_costs", "statistics"))
        for name, (seconds, guide_pages) in costs.items():
            figure = {"name": f"{name}, {site}", "value": seconds, "unit": "s"}
            yield {**figure, "at_most": MAX_PAGE_SECONDS}
            yield {"name": "… relative to the guide", "value": guide_pages, "unit": "guide pages"}


def match_costs() -> Iterator[dict[str, Any]]:
    jobs = [
        play_pairing(teams, layouts)
        for teams in PAIRINGS
        for layouts in (layout_names(), ["RANDOM"])
    ]
    matches = [match for _, result in jobs for match in result["matches"]]
    full_matches = sum(match["moves"] for match in matches) / 1200
    before, after = (
        1000 * _seconds(check, jobs) / full_matches for check in (check_result, validate_result)
    )
    yield {"name": "validating 1,200 moves", "value": before, "unit": "ms"}
    yield {
        "name": "counting them",
        "value": after - before,
        "unit": "ms",
        "at_most": MAX_MILLISECONDS,
    }
    figures = (one for job in jobs for one in validate_result(*job).figures)
    size = max(len(json.dumps(counts)) + len(maps) for counts, maps in figures)
    yield {
        "name": "largest figures of a match",
        "value": size,
        "unit": "bytes",
        "at_most": MAX_BYTES,
    }


def _seconds(check: Callable[[Any, Any], object], jobs: list[tuple[Any, Any]]) -> float:
    times = []
    for _ in range(_REPEATS):
        begun = process_time()
        for job in jobs:
            check(*job)
        times.append(process_time() - begun)
    return min(times)
