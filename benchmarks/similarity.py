"""Benchmark of the code similarity check's cost, and of its false and missed findings.

    python -m benchmarks similarity

For the cost, 200 submissions are compared with 1,000 reference solutions. Each has the starter code
and 25 kB of real Python from the installed packages, and one team has copied a reference. The
upload and the background task run in processes of their own. The reference is Python's `tokenize`
reading the same code.

For the findings, the classes come from `tests/made_up_classes.py`. The course has added its starter
code, and its sample team is either a baseline or known only from the uploads.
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
    with fresh_site() as python:
        yield from json.loads(python("-m", "benchmarks.load.similarity_classes"))
