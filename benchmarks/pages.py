"""What the pages of the site cost after one night and after a whole term of nightly tournaments.

    python -m benchmarks pages

The site is filled with tournaments of TERM_TEAMS teams, one in the first run and TERM_NIGHTS in the
second, and one more that is half played. CPU time of a page is told in times of the guide page's.
No page may grow with the past.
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
GROWTH = 2.0
"""At most, from one night to a term: lists that are paged fill their first page meanwhile."""
LISTS = {"tournaments": 8.0, "My team": 4.0, "a team": 4.0, "notices": 4.0}
"""These show up to a page of past tournaments instead of one."""


def run() -> Iterator[dict[str, Any]]:
    one, term = _cost("1"), _cost(NIGHTS)
    for name, ratio in term.items():
        yield {"name": f"{name}, after a term", "value": ratio, "unit": "guide pages"}
        growth = {"name": "… relative to one tournament", "value": ratio / one[name]}
        yield {**growth, "at_most": LISTS.get(name, GROWTH)}


def _cost(nights: str) -> dict[str, float]:
    """The pages of a fresh site after so many nights, in times of the guide page."""
    with fresh_site() as python:
        python("-m", "benchmarks.load.visits", "fill", TEAMS, nights)
        python("manage.py", "migrate", "--verbosity", "0", "--skip-checks")  # keeps the totals
        costs: dict[str, float] = json.loads(python("-m", "benchmarks.load.visits", "pages"))
        return costs


@contextmanager
def fresh_site() -> Iterator[Callable[..., str]]:
    """A function that runs Python for an empty site, and returns what that printed."""
    with tempfile.TemporaryDirectory() as folder:
        environment = {name: value for name, value in os.environ.items() if name != "DATABASE_URL"}
        environment |= {"VAR_DIR": folder, "LOG_LEVEL": "error"}
        environment.setdefault("IMAGES_DIR", str(ROOT / "var" / "images"))

        def python(*words: str) -> str:
            command = [sys.executable, *words]
            done = subprocess.run(
                command, cwd=ROOT, env=environment, stdout=subprocess.PIPE, text=True, check=True
            )
            return done.stdout

        python("manage.py", "migrate", "--verbosity", "0", "--skip-checks")
        yield python
