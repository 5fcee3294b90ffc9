"""How often the guide's search answers a question that it was not tuned on.

python -m benchmarks guide_search
"""

from __future__ import annotations

import multiprocessing
import os
import tomllib
from collections.abc import Iterator
from pathlib import Path
from statistics import mean
from typing import Any

import django

QUESTIONS = Path(__file__).with_name("guide_questions.toml")
MIN_PERCENT = 90


def run() -> Iterator[dict[str, Any]]:
    # Django stays out of this process, whose memory later benchmarks measure.
    with multiprocessing.get_context("spawn").Pool(1) as pool:
        for kind, questions in tomllib.loads(QUESTIONS.read_text("utf-8")).items():
            hits = pool.apply(_hits, [questions])
            first, three = (100 * mean(any(one[:count]) for one in hits) for count in (1, 3))
            yield {"name": f"{kind}: first", "value": first, "unit": "%", "at_least": MIN_PERCENT}
            yield {"name": f"{kind}: among the first three", "value": three, "unit": "%"}


def _hits(questions: dict[str, list[str]]) -> list[list[bool]]:
    """Return, for each question, which of its results answer it."""
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    from tournament.web.guide.search.ranking import search

    return [
        [result.location.link in answers for result in search(question)[1]]
        for question, answers in questions.items()
    ]
