"""The order of the built-in ladder.

    python -m benchmarks ladder

Each pair of opponents plays `LADDER_MATCHES` (default: 96) on all layouts and both sides. An
opponent's strength is its mean score against the other seven, with half a point for a draw.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from itertools import pairwise
from typing import Any

from benchmarks._round_robin import round_robin
from pacman_engine.trials.ladder import LADDER
from pymw_bridge.interpreter.cpus import usable_cpus

MATCHES = int(os.environ.get("LADDER_MATCHES", "96"))
MIN_STEP = 5


def run() -> Iterator[dict[str, Any]]:
    with ProcessPoolExecutor(usable_cpus()) as pool:
        strength = round_robin(pool, list(LADDER), MATCHES)
    for name, percent in strength.items():
        yield {"name": f"score of {name}", "value": percent, "unit": "%"}
    step = min(upper - lower for lower, upper in pairwise(strength.values()))
    yield {"name": "smallest step", "value": step, "unit": "points", "at_least": MIN_STEP}
