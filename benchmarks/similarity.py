"""Benchmark of comparing 200 submissions with 1,000 reference solutions.

    python -m benchmarks similarity

Each has the starter code and 25 kB of real Python from the installed packages, and one team has
copied a reference. The upload and the background task run in processes of their own. The reference
is Python's `tokenize` reading the same code.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from benchmarks.pages import fresh_site


def run() -> Iterator[dict[str, Any]]:
    with fresh_site() as python:
        tokenize, upload, compare, page = (
            json.loads(python("-m", "benchmarks.load.similarity_steps", step))
            for step in ("prepare", "upload", "compare", "page")
        )
    yield {"name": "comparison", "value": compare["cpu"], "unit": "s of CPU", "at_most": 60}
    yield {"name": "… peak memory", "value": compare["memory"], "unit": "MB", "at_most": 500}
    yield {"name": "… CPU / tokenize", "value": compare["cpu"] / tokenize["cpu"]}
    yield {"name": "… rank of the copy", "value": page["value"], "at_most": 1}
    yield {"name": "upload of the references", "value": upload["cpu"], "unit": "s of CPU"}
    yield {"name": "… peak memory", "value": upload["memory"], "unit": "MB"}
    yield {"name": "the page and the first match", "value": page["cpu"], "unit": "s of CPU"}
