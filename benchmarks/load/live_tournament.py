"""A running tournament with made-up results, controlled from another process.

`controlled(site)` starts this module as a script in the site's environment. The script reads a call
of a `LiveTournament` method from each line of its input, and prints the result, both as JSON.
"""

from __future__ import annotations

import json
import os
import random
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import django
from django.db.models import Value
from django.db.models.functions import Concat

from benchmarks.load.site import ROOT, MeasuredSite

PAGE = "/tournaments/tonight/"


@contextmanager
def controlled(site: MeasuredSite) -> Iterator[Callable[..., Any]]:
    """Yield a function that takes the name and the arguments of a `LiveTournament` method."""
    with subprocess.Popen(
        [sys.executable, "-m", __name__],
        cwd=ROOT,
        env=site.environment,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as process:

        def call(*method_and_arguments: object) -> Any:
            print(json.dumps(method_and_arguments), file=process.stdin, flush=True)
            line = process.stdout.readline() if process.stdout else ""
            if not line:
                raise RuntimeError(f"{method_and_arguments} failed; see the error output")
            return json.loads(line)

        yield call


class LiveTournament:
    """The changes that the master process, a worker and an instructor would make."""

    def create(self, teams: int, students: int) -> list[str]:
        """Create a half-played round robin, and return a session key for each student.

        The first students are the members of the teams, in order.
        """
        from django.db import transaction
        from django.test import Client

        from benchmarks.load import tournament_history
        from tournament.domain.accounts.models import User

        tournament_history.create_teams_and_users(teams)
        self._tournament = tournament_history.add_running_tournament()
        self._rng = random.Random(teams)
        keys = []
        with transaction.atomic():
            for number in range(teams, students):
                User.objects.create(username=f"s{number}", email=f"s{number}@example.org")
            for user in User.objects.exclude(username=tournament_history.STAFF).order_by("pk"):
                client = Client()
                client.force_login(user)
                keys.append(client.cookies["sessionid"].value)
        return keys

    def store_results(self, number: int) -> int:
        """Finish `number` random pairings, and return how many pairings are done."""
        from django.db import transaction

        from tests.tournament.factories import finish_job
        from tournament.pipeline.controls import finish_if_complete

        jobs = self._tournament.jobs
        waiting = list(jobs.filter(state="waiting").order_by("pk").values_list("pk", flat=True))
        with transaction.atomic():
            for pk in self._rng.sample(waiting, min(number, len(waiting))):
                finish_job(jobs.get(pk=pk), self._rng.choice(["first", "second", "draw"]))
        if number >= len(waiting):
            finish_if_complete(tournament=self._tournament)
        return jobs.filter(state="done").count()

    def start_another(self) -> None:
        """Replace the finished tournament with a half-played one at the same URL."""
        from benchmarks.load import tournament_history
        from tournament.domain.tournaments.models import Tournament

        name = f"ended-{self._tournament.pk}"
        Tournament.objects.filter(pk=self._tournament.pk).update(slug=name, name_key=name)
        self._tournament.jobs.update(key=Concat(Value(name), "key"))
        self._tournament = tournament_history.add_running_tournament()

    def set_private(self, is_private: bool) -> None:
        from tournament.domain.courses.models import Course

        Course.objects.update(is_private=is_private)


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    tournament = LiveTournament()
    for request in sys.stdin:
        method, *arguments = json.loads(request)
        print(json.dumps(getattr(tournament, method)(*arguments)), flush=True)
