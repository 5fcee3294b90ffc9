"""The measurements of the `scheduled_runs` benchmark. Each is a script for an empty site."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections import Counter
from collections.abc import Callable, Iterator
from statistics import median
from time import perf_counter, process_time, sleep
from typing import Any
from unittest.mock import patch

import django
import time_machine

Measurements = Iterator[dict[str, Any]]


def scheduled_tournament() -> Measurements:
    """Measure the site's CPU time for one scheduled tournament of 60 teams, without matches."""
    from django.conf import settings

    from benchmarks.load.tournament_history import create_daily_series, create_teams_and_users
    from tests.tournament import simulated_term
    from tournament.core.background import work_queue
    from tournament.domain.accounts.models import User
    from tournament.domain.agents.models import Team
    from tournament.pipeline.dispatch import result_storage
    from tournament.results.notices.models import NoticeMail

    spent: Counter[str] = Counter()

    def timed(name: str, call: Callable[..., Any]) -> Callable[..., bool]:
        def counted(*args: Any, **named: Any) -> bool:
            begun = process_time()
            call(*args, **named)
            spent[name] += process_time() - begun
            return True

        return counted

    create_teams_and_users(60)
    settings.MAILERS = {"default": {"BACKEND": "django.core.mail.backends.locmem.EmailBackend"}}
    User.objects.update(mails_notices=True, mails_deadlines=True)
    closes, tick = create_daily_series().next_at, timed("clock", simulated_term.tick)
    with (
        time_machine.travel(closes - simulated_term.HOUR) as clock,
        patch.object(
            result_storage,
            "notify_repeated_errors",
            timed("errors", result_storage.notify_repeated_errors),
        ),
        patch.object(simulated_term, "assimilate", timed("jobs", simulated_term.assimilate)),
    ):
        tick()
        clock.shift(2 * simulated_term.HOUR)
        tick()
        simulated_term.play_jobs(crashes=Team.objects.all()[::10])
        tick()
        for mail in NoticeMail.objects.all():
            timed("mails", work_queue.run)("notices", mail.pk)
    jobs = spent.pop("jobs") - spent["errors"]
    name = "overhead of a scheduled tournament"
    yield {"name": name, "value": spent.total(), "unit": "s of CPU", "at_most": 5.0}
    yield {"name": "… storing its 1,770 jobs", "value": jobs, "unit": "s of CPU"}


def large_tournament() -> Measurements:
    """Measure pages, Swiss rounds and uploads on a site with 511 teams."""
    from benchmarks.load.page_costs import ratio
    from benchmarks.load.tournament_history import (
        STAFF,
        create_daily_series,
        create_teams_and_users,
    )
    from tests.tournament import simulated_term
    from tournament.pipeline.planning.start import start_tournament

    create_teams_and_users(511)
    swiss = create_daily_series(system="swiss", rounds=9).nights.get()
    for name, url in (("form", "/tournaments/new/"), ("plan", swiss.get_absolute_url())):
        value = ratio(STAFF, url)
        yield {"name": f"511 teams: {name}", "value": value, "unit": "guide pages", "at_most": 10.0}
    begun = process_time()
    start_tournament(tournament=swiss, actor=None)
    simulated_term.play_to_completion(simulated_term.play_quickly)
    yield {"name": "… a Swiss round", "value": (process_time() - begun) / 9, "unit": "s of CPU"}
    yield from _uploads()


def start() -> Measurements:
    from tests.tournament.pipeline.real_tournament import started_tournament
    from tournament.domain.agents.models import Team

    yield {"jobs": started_tournament(Team.objects.all()[:200]).jobs.count()}


def _uploads() -> Measurements:
    from pacman_engine.teams.upload.archive import find_team
    from tournament.domain.agents.models import Team
    from tournament.pipeline.submissions.uploads import add_version

    archive = find_team("greedy")
    # Upload for teams outside the tournament, whose start would otherwise wait for the checks.
    teams = iter(Team.objects.all()[200:])

    def upload() -> float:
        sleep(0.15)
        begun = perf_counter()
        add_version(team=next(teams), user=None, filename="a.py", archive=archive)
        return perf_counter() - begun

    times = []
    command = [sys.executable, "-m", "benchmarks.load.tournament_overhead", "start"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as other:
        while other.poll() is None:
            times.append(upload())
        jobs = json.load(other.stdout)[0]["jobs"]
    name = f"slowest upload while {jobs} jobs are created"
    yield {"name": name, "value": max(times[1:]), "unit": "s", "at_most": 1.0}
    yield {
        "name": "… an upload on an idle site",
        "value": median(upload() for _ in range(5)),
        "unit": "s",
    }


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    print(
        json.dumps(
            [
                *{"run": scheduled_tournament, "field": large_tournament, "start": start}[
                    sys.argv[1]
                ]()
            ]
        )
    )
