"""Benchmark of the CPU time of the site's pages after one tournament and after a whole term.

    python -m benchmarks pages

The first run has one finished tournament, and the second has `TERM_NIGHTS` of them. Both also have
a half-played tournament, and all tournaments have `TERM_TEAMS` teams. A page's CPU time is reported
as a multiple of the guide page's. No page may get slower as the history grows.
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
NIGHTS = os.environ.get("TERM_NIGHTS", "61")
MAX_GROWTH = 2.0
"""Maximum slowdown of a page over a term. It allows for paginated lists filling their
first page.
"""
MAX_GROWTH_OF_LISTS = {"tournaments": 8.0, "My team": 4.0, "a team": 4.0, "notices": 4.0}
"""Higher limits for pages that list up to a full page of past tournaments instead of one."""


def run() -> Iterator[dict[str, Any]]:
    one, term = _cost("1"), _cost(NIGHTS)
    for name, ratio in term.items():
        yield {"name": f"{name}, after a term", "value": ratio, "unit": "guide pages"}
        growth = {"name": "… relative to one tournament", "value": ratio / one[name]}
        yield {**growth, "at_most": MAX_GROWTH_OF_LISTS.get(name, MAX_GROWTH)}


def _cost(nights: str) -> dict[str, float]:
    """Return each page's CPU time relative to the guide page, after `nights` tournaments."""
    with fresh_site() as python:
        python("-m", "benchmarks.load.page_costs", "fill", TEAMS, nights)
        python("manage.py", "migrate", "--verbosity", "0", "--skip-checks")  # stores the totals
        costs: dict[str, float] = json.loads(python("-m", "benchmarks.load.page_costs", "pages"))
        return costs


@contextmanager
def fresh_site() -> Iterator[Callable[..., str]]:
    """Create an empty site, and yield a function that runs Python for it and returns the output."""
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
