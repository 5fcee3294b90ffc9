"""Runs the campaign, prints one line per failure, and exits with 1 if a target is missed.

    python -m benchmarks.soak.campaign [FAILURES] [--seed N] [--only NAME...] [--keep FOLDER]

The seed decides the failures and their lengths, but not which work they meet. Three quarters happen
while the site uses the lab, and the rest while it uses a BOINC client.
"""

from __future__ import annotations

import argparse
import os
import signal
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import nullcontext
from itertools import islice
from pathlib import Path
from random import Random
from typing import TYPE_CHECKING

import django

from . import failures
from .installation import Installation
from .volumes import enter_own_namespace

if TYPE_CHECKING:
    from .course import Course
    from .rounds import Round

_ALL = failures.ANYWHERE | failures.WITH_LAB | failures.WITH_VOLUNTEERS
_LONG = {"restart_mysql", "restart_redis", "full_store", "full_database_disk", "lab_memory_limit"}
"""In a campaign of random failures, the first of each of these lasts a minute."""
_DRAIN_SECONDS = 1200


def main() -> int:
    parser = argparse.ArgumentParser("python -m benchmarks.soak.campaign")
    parser.add_argument("failures", type=int, nargs="?", default=100)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--only", nargs="+", choices=sorted(_ALL), help="run these, in this order")
    parser.add_argument("--seconds", type=float, help="the length of each failure")
    parser.add_argument("--slowdown", type=float, default=1, help="multiplies the targets' times")
    parser.add_argument("--keep", type=Path, help="a new folder, which keeps the logs")
    options = parser.parse_args()
    enter_own_namespace(__package__)
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the site is stopped too
    with nullcontext(options.keep) if options.keep else tempfile.TemporaryDirectory() as name:
        folder = Path(name).absolute()
        folder.mkdir(exist_ok=True)
        with Installation(folder) as installation:
            installation.start()
            os.environ["DJANGO_SETTINGS_MODULE"] = "tournament.settings"
            django.setup()
            return _run(installation, options)


def _run(installation: Installation, options: argparse.Namespace) -> int:
    from .course import Course
    from .rounds import Observer, wait_until

    instructor, random = installation.site.people(), Random(options.seed)
    course = Course(installation.site.url)
    assert wait_until(lambda: not course.is_checking(), _DRAIN_SECONDS), installation.site.log()
    observer, rounds, long = Observer(installation, course, options.slowdown), [], set(_LONG)
    for names, has_volunteers in _phases(options, random):
        if has_volunteers and names:
            wait_until(lambda: not course.is_playing(), _DRAIN_SECONDS)
            installation.use_volunteers(instructor)
            course.computed_by = "trusted"
            observer.await_first_job(_DRAIN_SECONDS)
        for name in names:
            seconds = options.seconds or (60 if name in long else random.uniform(1, 8))
            long.discard(name)
            rounds.append(observer.run(name, _ALL[name], Random(random.random()), seconds))
            _print(len(rounds), rounds[-1])
            if not rounds[-1].has_recovered:
                return 1
    wait_until(lambda: not course.unfinished(), _DRAIN_SECONDS)
    return _report(rounds, course)


def _phases(options: argparse.Namespace, random: Random) -> list[tuple[Sequence[str], bool]]:
    if only := options.only:
        first = min(
            [only.index(one) for one in failures.WITH_VOLUNTEERS if one in only] or [len(only)]
        )
        return [(only[:first], False), (only[first:], True)]
    later = options.failures // 4
    with_lab = _shuffled([*failures.ANYWHERE, *failures.WITH_LAB], random)
    with_volunteers = _shuffled([*failures.ANYWHERE, *failures.WITH_VOLUNTEERS], random)
    return [
        (list(islice(with_lab, options.failures - later)), False),
        (list(islice(with_volunteers, later)), True),
    ]


def _shuffled(names: list[str], random: Random) -> Iterator[str]:
    """Every failure has its turn before any is repeated."""
    while True:
        yield from random.sample(names, len(names))


def _print(number: int, one: Round) -> None:
    status = "" if one.status is None else f", in the status after {one.status:.0f} s"
    print(
        f"{number:>3} {one.name:<22} lasted {one.lasted:.0f} s{status},"
        f" resumed after {one.resume:.0f} s, {one.log_lines} log lines"
    )
    for problem in one.problems:
        print(f"    PROBLEM: {problem}")


def _report(rounds: Sequence[Round], course: Course) -> int:
    audits = {
        "lost or doubled": course.lost_or_doubled(),
        "digests that differ": list(course.differing_digests()),
        "times that a person must act": [*course.awaiting_a_person(), *course.unfinished()],
        "other problems": [f"{one.name}: {text}" for one in rounds for text in one.problems],
    }
    figures = {
        "failures": len(rounds),
        "pairings played": course.played(),
        **{name: len(problems) for name, problems in audits.items()},
        "longest time to resume (s)": max(one.resume for one in rounds),
        "longest time to the status (s)": max(one.status or 0 for one in rounds),
        "most log lines": max(one.log_lines for one in rounds),
    }
    print(*(f"{name:<36} {value:>12,.0f}" for name, value in figures.items()), sep="\n")
    for problems in audits.values():
        for problem in problems:
            print(f"PROBLEM: {problem}")
    return 1 if any(audits.values()) else 0


if __name__ == "__main__":
    sys.exit(main())
