"""Benchmark of the site's overhead for a scheduled 60-team tournament and for 511 entrants.

    python -m benchmarks scheduled_runs

Results are simulated instead of played. Every tenth team crashes in all its matches, and every user
has email notifications turned on.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from benchmarks.pages import fresh_site


def run() -> Iterator[dict[str, Any]]:
    for what in ("run", "field"):
        with fresh_site() as python:
            yield from json.loads(python("-m", "benchmarks.load.tournament_overhead", what))
