"""Benchmark of the CPU time of the site's pages after one tournament and after a whole term.

    python -m benchmarks pages

The first run has one finished tournament, and the second has `TERM_NIGHTS` of them. Both also have
a half-played tournament, and all tournaments have `TERM_TEAMS` teams. A page's CPU time is reported
as a multiple of the time for the documentation page `/guide/`. The slowdown between the two runs
must stay within `MAX_GROWTH`, or `MAX_GROWTH_OF_LISTS` for pages that list past tournaments.

A third run measures the staff's pages in a course of `TERM_STUDENTS` students.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
TEAMS = os.environ.get("TERM_TEAMS", "60")
TERM_RUNS = os.environ.get("TERM_NIGHTS", "61")
STUDENTS = os.environ.get("TERM_STUDENTS", "500")
MAX_STAFF_COST = 25.0
"""Maximum cost of a staff page in a large course, in guide pages."""
MAX_DASHBOARD_COST = 10.0
"""The dashboard's limit is lower, because staff open it most often.

In a connected course it compares every grade, as the gradebook does, and so has the general limit.
"""
MAX_GROWTH = 2.0
"""Maximum factor by which a page may get slower between one tournament and a whole term.

Some growth is expected, because paginated lists fill up their first page.
"""
MAX_GROWTH_OF_LISTS = {"tournaments": 8.0, "My team": 4.0, "a team": 4.0, "notices": 4.0}
"""Higher slowdown limits for the pages that list past tournaments, by page name.

These lists grow from one row to a full page during a term.
"""


def run() -> Iterator[dict[str, Any]]:
    one, term = _cost("1"), _cost(TERM_RUNS)
    for name, ratio in term.items():
        yield {"name": f"{name}, after a term", "value": ratio, "unit": "guide pages"}
        growth = {"name": "… relative to one tournament", "value": ratio / one[name]}
        yield {**growth, "at_most": MAX_GROWTH_OF_LISTS.get(name, MAX_GROWTH)}
    yield from large_course()


def large_course() -> Iterator[dict[str, Any]]:
    runs = str(int(TERM_RUNS) + 1)
    with fresh_site() as python:
        python("-m", "benchmarks.load.page_costs", "course", STUDENTS, runs)
        python("manage.py", "migrate", "--verbosity", "0", "--skip-checks")
        costs = json.loads(python("-m", "benchmarks.load.page_costs", "staff"))
    for name, ratio in costs.items():
        figure = {"name": f"{name}, {STUDENTS} students", "value": ratio, "unit": "guide pages"}
        limit = MAX_DASHBOARD_COST if name == "dashboard" else MAX_STAFF_COST
        yield {**figure, "at_most": limit}


def _cost(runs: str) -> dict[str, float]:
    """Return each page's CPU time as a multiple of `/guide/`'s, after `runs` tournaments."""
    with fresh_site() as python:
        python("-m", "benchmarks.load.page_costs", "fill", TEAMS, runs)
        # Migrating also stores the totals that the generated tournaments lack.
        python("manage.py", "migrate", "--verbosity", "0", "--skip-checks")
        costs: dict[str, float] = json.loads(python("-m", "benchmarks.load.page_costs", "pages"))
        return costs


@contextmanager
def fresh_site() -> Iterator[Callable[..., str]]:
    """Create an empty temporary site, and yield a function that runs Python against it.

    The function takes command-line arguments and returns the standard output.
    """
    with tempfile.TemporaryDirectory() as folder:
        environment = {name: value for name, value in os.environ.items() if name != "DATABASE_URL"}
        environment |= {"VAR_DIR": folder, "LOG_LEVEL": "error"}
        environment.setdefault("IMAGES_DIR", str(ROOT / "var" / "images"))

        def python(*arguments: str) -> str:
            command = [sys.executable, *arguments]
            done = subprocess.run(
                command, cwd=ROOT, env=environment, stdout=subprocess.PIPE, text=True, check=True
            )
            return done.stdout

        python("manage.py", "migrate", "--verbosity", "0", "--skip-checks")
        yield python
