"""Benchmark of the CPU time that the preview of 3,000 imported marks takes.

    python -m benchmarks mark_import

The course has 3,000 students in teams of three. A figure is the median of three requests to the
column's page, including its HTML and the process that reads a workbook.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from benchmarks.pages import fresh_site

MAX_SECONDS = 3


def run() -> Iterator[dict[str, Any]]:
    with fresh_site() as python:
        costs = json.loads(python("-m", "benchmarks.load.mark_previews"))
    for name, seconds in costs.items():
        yield {"name": name, "value": seconds, "unit": "s of CPU", "at_most": MAX_SECONDS}
