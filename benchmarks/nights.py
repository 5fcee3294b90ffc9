"""What a night of 60 teams costs beside its matches, and what a field of 511 teams does.

    python -m benchmarks nights

Results are made up; every tenth team crashes in all its matches, and everybody wants mail.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from benchmarks.pages import fresh_site


def run() -> Iterator[dict[str, Any]]:
    for what in ("night", "field"):
        with fresh_site() as python:
            yield from json.loads(python("-m", "benchmarks.load.nights", what))
