"""Test data for a whole term: one tournament per day between the same teams.

The first tournament is created row by row, and the others are copied from it with SQL. No files are
stored, so job pages have no playback and no logs.
"""

from __future__ import annotations

import random
from collections.abc import Callable
from datetime import datetime, time, timedelta
from typing import Any

from django.db import connection, transaction
from django.db.models import F, Model
from django.utils import timezone

from tests import seed_site
from tests.tournament import factories
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.classroom.series.services import create_series
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check, Membership, Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Entry, Fault, Job, Match, Tournament
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.results.notices.services import Notification, notify_users
from tournament.results.replays.models import Gif

__all__ = [
    "PLAYER",
    "STAFF",
    "add_finished_tournaments",
    "add_running_tournament",
    "create_daily_series",
    "create_teams_and_users",
]

PLAYER, STAFF = "player", "staff"
SPEC = {"format": "pacman-job/2", "layouts": ["%" * 33 * 17] * 3}  # as large as a real spec
FAULT_INTERVAL = 50  # one match in this many has a fault
COPIED: tuple[type[Model], ...] = (Entry, Job, Match, Fault, Gif)


@transaction.atomic
def create_teams_and_users(teams: int) -> None:
    """Create `teams` teams with one user each, and an instructor named `STAFF`.

    The first team's user is named `PLAYER`.
    """
    seed_site.open_course()
    created = factories.make_teams(teams)
    Check.objects.bulk_create(Check(agent=agent, state="done") for agent in Agent.objects.all())
    player = User.objects.create_user(PLAYER, "player@example.org", "!")
    User.objects.create_user(STAFF, "staff@example.org", "!", role="instructor")
    others = [
        User.objects.create(username=one.slug, email=f"{one.slug}@a.b") for one in created[1:]
    ]
    for team, user in zip(created, [player, *others], strict=True):
        Membership.objects.create(team=team, user=user, is_lead=True)


def create_daily_series(**pattern: Any) -> Series:
    """Create a series of daily tournaments that starts tomorrow."""
    first = timezone.localdate() + timedelta(days=1)
    return create_series(
        course=Course.objects.get(),
        name="Nightly",
        at=time(2),
        first_day=first,
        last_day=first + timedelta(days=30),
        weekdays=[*range(7)],
        pattern={"layouts": LAYOUTS, **pattern},
    )


def add_finished_tournaments(number: int, is_played: Callable[[Job], bool] = bool) -> None:
    """Create `number` finished tournaments of all teams, one per day up to yesterday.

    `is_played` selects the pairings of a round robin that the tournaments have.
    """
    first = _finished_run(1, number)
    jobs = factories.enter_teams(first, list(Team.objects.order_by("pk")))
    first.jobs.filter(pk__in=[job.pk for job in jobs if not is_played(job)]).delete()
    _play(list(first.jobs.all()))
    factories.add_gifs(first)
    Gif.objects.update(finished_at=first.finished_at)
    _add_faults(first)
    steps = {model: _highest_key(model) for model in COPIED}
    for copy in range(1, number):
        _copy(first, _finished_run(copy + 1, number), copy, steps)
    Grading.objects.create(
        tournament=first, name="A", parts=parts_of(points=1), published_at=timezone.now()
    )


def add_running_tournament() -> Tournament:
    """Create a running tournament in which half of the jobs are finished."""
    running = factories.make_tournament("Tonight", state=TournamentState.RUNNING)
    jobs = factories.enter_teams(running, list(Team.objects.order_by("pk")))
    running.jobs.update(spec=SPEC)
    _play(jobs[: len(jobs) // 2])
    return running


def _finished_run(number: int, last: int) -> Tournament:
    began = timezone.now() - timedelta(days=last - number + 1)
    ended = began + timedelta(hours=3)
    finished = TournamentState.FINISHED
    name = f"Night {number:03}"
    news = Notification(name, name, "9th of 12.", "", "Standings")
    notify_users(1, dict.fromkeys(User.objects.values_list("pk", flat=True), news))
    fields = {
        "series": Series.objects.first(),
        "night": began.date(),
        "submissions_close_at": began,
    }
    return factories.make_tournament(
        name, state=finished, started_at=began, finished_at=ended, **fields
    )


@transaction.atomic
def _play(jobs: list[Job]) -> None:
    rng = random.Random(len(jobs))
    factories.finish_jobs(
        [(job, rng.choice(["first", "second", "draw"]), None, None) for job in jobs]
    )
    ended = jobs[0].tournament.finished_at or timezone.now()
    done = Job.objects.filter(pk__in=[job.pk for job in jobs], state=JobState.DONE)
    done.update(spec=SPEC, finished_at=ended)


def _add_faults(tournament: Tournament) -> None:
    matches = Match.objects.filter(job__tournament=tournament).select_related("job")
    Fault.objects.bulk_create(
        Fault(match=match, entry=match.red, side="red", agent=0, move=5, kind="crash")
        for match in matches.order_by("pk")[::FAULT_INTERVAL]
    )


def _highest_key(model: type[Model]) -> int:
    """Return the model's highest primary key, which is the key offset for copying its rows."""
    return int(model._default_manager.order_by("-pk").values_list("pk", flat=True)[0])


def _copy(first: Tournament, run: Tournament, copy: int, steps: dict[Any, int]) -> None:
    """Copy the rows of all `COPIED` models from tournament `first` to tournament `run`."""
    offsets = {model: step * copy for model, step in steps.items()}
    offsets[Tournament] = run.pk - first.pk
    with transaction.atomic(), connection.cursor() as cursor:
        for model in COPIED:
            table, last = _quote(model._meta.db_table), steps[model]
            columns = [_column(field, offsets, first, run) for field in model._meta.concrete_fields]
            names = ", ".join(name for name, _, _ in columns)
            values = ", ".join(value for _, value, _ in columns)
            params = [one for _, _, more in columns for one in more]
            cursor.execute(
                f"INSERT INTO {table} ({names}) SELECT {values} FROM {table} WHERE id <= {last}",
                params,
            )


def _column(
    field: Any, offsets: dict[Any, int], first: Tournament, run: Tournament
) -> tuple[str, str, list[str | datetime | None]]:
    """Return the SQL that copies one column from tournament `first` to tournament `run`.

    The result is the quoted column name, the expression for the new value, and its parameters.
    """
    name = _quote(field.column)
    if field.primary_key:
        return name, f"{name} + {offsets[field.model]}", []
    if field.related_model in offsets:
        return name, f"{name} + {offsets[field.related_model]}", []
    if field.name == "key":
        return name, f"REPLACE({name}, %s, %s)", [first.slug, run.slug]
    if field.name == "finished_at":
        return name, "%s", [connection.ops.adapt_datetimefield_value(run.finished_at)]
    return name, name, []


def _quote(word: str) -> str:
    return connection.ops.quote_name(word)


def newest_job() -> Job:
    """Return the most recent completed job of a finished tournament."""
    done = Job.objects.filter(state=JobState.DONE, tournament__state=TournamentState.FINISHED)
    return done.order_by(F("pk").desc())[0]
