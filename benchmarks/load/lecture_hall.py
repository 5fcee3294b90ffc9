"""The course of the `spectators` benchmark. This script runs in the environment of the site.

    python -m benchmarks.load.lecture_hall FUNCTION [NUMBER...]

It prints the function's result as JSON.
"""

from __future__ import annotations

import json
import os
import random
import sys
from itertools import cycle

import django

from benchmarks.load import submitters
from pacman_engine.teams.upload.archive import find_team

PAGE = "/tournaments/league/"


def create(teams: int, students: int) -> list[str]:
    """Start a round robin of sample teams, make up half of its results, and return session keys.

    The first students are the members of the teams, in order.
    """
    from django.db import transaction
    from django.test import Client

    from tests.tournament.factories import finish_jobs
    from tournament.domain.accounts.models import User
    from tournament.domain.courses.models import FIRST, Enrolment

    for number, name in zip(range(teams), cycle(submitters.SAMPLES)):
        submitters.make_team(number, find_team(name))
    jobs, rng = list(submitters.start_round_robin().jobs.all()), random.Random(teams)
    keys = []
    with transaction.atomic():
        played = rng.sample(jobs, len(jobs) // 2)
        finish_jobs([(job, rng.choice(["first", "second", "draw"]), None, None) for job in played])
        for number in range(max(teams, students)):
            name = f"s{number}"
            user, _ = User.objects.get_or_create(username=name, email=f"{name}@example.org")
            Enrolment.objects.get_or_create(course_id=FIRST, user=user)
            client = Client()
            client.force_login(user)
            keys.append(client.cookies["sessionid"].value)
    return keys


def prepare(is_private: int) -> None:
    """Set the course's visibility, and drop the checks and trials of an earlier run."""
    from tournament.domain.agents.models import Check, Trial
    from tournament.domain.courses.models import Course

    Course.objects.update(is_private=bool(is_private))
    Check.objects.update(state="done")
    Trial.objects.all().delete()


def result_times() -> list[float]:
    """Return the Unix time of each result, in order."""
    from tournament.domain.tournaments.models import Job

    times = Job.objects.filter(state="done").values_list("finished_at", flat=True)
    return sorted(at.timestamp() if at else 0.0 for at in times)


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    print(json.dumps(globals()[sys.argv[1]](*map(int, sys.argv[2:]))))
