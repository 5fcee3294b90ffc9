"""The false and the missed findings of the `similarity` benchmark, as a script against a site."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator, Mapping, Sequence
from itertools import product
from typing import TYPE_CHECKING, Any

import django

from pacman_engine.teams.upload.canonical_zip import TeamArchive
from tests import made_up_classes as made_up

if TYPE_CHECKING:
    from tournament.classroom.similarity.comparison import Comparison

SIZES, CLASSES, COPIES = (2, 6, 10, 30), 20, 5
Files = Mapping[str, str]


def _compare(teams: Sequence[Files], *, has_baseline: bool) -> Comparison:
    from tournament.classroom.similarity.comparison import compare_entries
    from tournament.classroom.similarity.references import NO_REFERENCES
    from tournament.core.files import store
    from tournament.domain.agents.models import Agent, Team
    from tournament.domain.courses.models import FIRST
    from tournament.domain.tournaments.models import Entry

    def stored(files: Files) -> Agent:
        archive = TeamArchive({path: text.encode() for path, text in files.items()}, "myTeam.py")
        return Agent(team=Team(name="Sample"), sha256=store.put(archive.to_zip()))

    entries = [Entry(number=number, agent=stored(files)) for number, files in enumerate(teams)]
    baselines = [stored({"myTeam.py": made_up.SAMPLE_TEAM})] if has_baseline else []
    return compare_entries(FIRST, entries, NO_REFERENCES, baselines=baselines)


def _false_classes(size: int, *, has_baseline: bool) -> int:
    classes = (made_up.honest_class(seed, size) for seed in range(CLASSES))
    results = (_compare(teams, has_baseline=has_baseline) for teams in classes)
    return sum(bool(one.pairs or one.groups) for one in results)


def _missed_copies(kind: str, *, in_sample: bool) -> int:
    missed = 0
    for seed, size, has_baseline in product(range(COPIES), SIZES, (True, False)):
        teams = made_up.author_and_copier(seed, kind, in_sample=in_sample)
        result = _compare(teams + made_up.honest_class(seed, size - 2), has_baseline=has_baseline)
        missed += (0, 1) not in [(one.first, one.second) for one in result.pairs]
    return missed


def measure() -> Iterator[dict[str, Any]]:
    from tournament.classroom.similarity.services import add_starter_file
    from tournament.domain.courses.models import Course

    def false_classes(name: str, *, has_baseline: bool, **target: int) -> Iterator[dict[str, Any]]:
        for size in SIZES:
            count = _false_classes(size, has_baseline=has_baseline)
            yield {
                "name": f"{name}, {size} teams",
                "value": count,
                "unit": f"of {CLASSES}",
            } | target

    starter = made_up.COURSE_STARTER.encode()
    add_starter_file(course=Course.objects.get(), filename="myTeam.py", chunks=[starter])
    yield from false_classes("false finding", has_baseline=True, at_most=0)
    yield from false_classes("… sample team only in uploads", has_baseline=False)
    for in_sample, kind in product((False, True), made_up.COPIES):
        yield {
            "name": f"missed {kind} copies{' in baselineTeam.py' * in_sample}",
            "value": _missed_copies(kind, in_sample=in_sample),
            "unit": f"of {2 * COPIES * len(SIZES)}",
            "at_most": 0,
        }


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    print(json.dumps(list(measure())))
