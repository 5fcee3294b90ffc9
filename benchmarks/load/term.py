"""A whole term in a site's database: a tournament a night between the same teams.

The first night is made row by row, the others are copied inside the database. Nothing of the files
is there, so a job's page has neither film nor logs.
"""

from __future__ import annotations

import random
from datetime import datetime, time, timedelta
from typing import Any

from django.db import connection, transaction
from django.db.models import F, Model
from django.utils import timezone

from tests.tournament import factories
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.classroom.series.services import create_series
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check, Membership, Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Entry, Fault, Job, Match, Tournament
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.results.notices.services import News, tell
from tournament.results.replays.models import Gif

__all__ = ["PLAYER", "STAFF", "add_nights", "open_site", "plan_nights", "play_tonight"]

PLAYER, STAFF = "player", "staff"
SPEC = {"format": "pacman-job/2", "layouts": ["%" * 33 * 17] * 3}  # as large as a real one
FAULTY = 50  # one match in so many has a fault
COPIED: tuple[type[Model], ...] = (Entry, Job, Match, Fault, Gif)


@transaction.atomic
def open_site(teams: int) -> None:
    """People and teams: PLAYER is in the first team, STAFF is an instructor."""
    made = factories.make_teams(teams)
    Check.objects.bulk_create(Check(agent=agent, state="done") for agent in Agent.objects.all())
    player = User.objects.create_user(PLAYER, "player@example.org", "!")
    User.objects.create_user(STAFF, "staff@example.org", "!", role="instructor")
    others = [User.objects.create(username=one.slug, email=f"{one.slug}@a.b") for one in made[1:]]
    for team, user in zip(made, [player, *others], strict=True):
        Membership.objects.create(team=team, user=user, is_lead=True)


def plan_nights(**pattern: Any) -> Series:
    """A series from tomorrow on."""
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


def add_nights(number: int) -> None:
    """So many finished tournaments of all teams, the last of them last night."""
    first = _night(1, number)
    factories.enter(first, list(Team.objects.order_by("pk")))
    _play(list(first.jobs.all()))
    factories.add_gifs(first)
    Gif.objects.update(finished_at=first.finished_at)
    _add_faults(first)
    steps = {model: _span(model) for model in COPIED}
    for copy in range(1, number):
        _copy(first, _night(copy + 1, number), copy, steps)
    Grading.objects.create(tournament=first, name="A", for_points=1, published_at=timezone.now())


def play_tonight() -> Tournament:
    """One more tournament, which is half played."""
    tonight = factories.make_tournament("Tonight", state=TournamentState.RUNNING)
    jobs = factories.enter(tonight, list(Team.objects.order_by("pk")))
    tonight.jobs.update(spec=SPEC)
    _play(jobs[: len(jobs) // 2])
    return tonight


def _night(number: int, last: int) -> Tournament:
    began = timezone.now() - timedelta(days=last - number + 1)
    ended = began + timedelta(hours=3)
    finished = TournamentState.FINISHED
    name = f"Night {number:03}"
    news = News(name, name, "9th of 12.", "", "Standings")
    tell(1, dict.fromkeys(User.objects.values_list("pk", flat=True), news))
    night = {"series": Series.objects.first(), "night": began.date(), "submissions_close_at": began}
    return factories.make_tournament(
        name, state=finished, started_at=began, finished_at=ended, **night
    )


@transaction.atomic
def _play(jobs: list[Job]) -> None:
    draw = random.Random(len(jobs))
    factories.finish_all(
        [(job, draw.choice(["first", "second", "draw"]), None, None) for job in jobs]
    )
    ended = jobs[0].tournament.finished_at or timezone.now()
    done = Job.objects.filter(pk__in=[job.pk for job in jobs], state=JobState.DONE)
    done.update(spec=SPEC, finished_at=ended)


def _add_faults(tournament: Tournament) -> None:
    matches = Match.objects.filter(job__tournament=tournament).select_related("job")
    Fault.objects.bulk_create(
        Fault(match=match, entry=match.red, side="red", agent=0, move=5, kind="crash")
        for match in matches.order_by("pk")[::FAULTY]
    )


def _span(model: type[Model]) -> int:
    """By how much keys grow from one night to the next."""
    return int(model._default_manager.order_by("-pk").values_list("pk", flat=True)[0])


def _copy(first: Tournament, night: Tournament, copy: int, steps: dict[Any, int]) -> None:
    """Everything of the `first` night once more, for `night`."""
    by = {model: step * copy for model, step in steps.items()}
    by[Tournament] = night.pk - first.pk
    with transaction.atomic(), connection.cursor() as cursor:
        for model in COPIED:
            table, last = _name(model._meta.db_table), steps[model]
            columns = [_column(field, by, first, night) for field in model._meta.concrete_fields]
            names = ", ".join(name for name, _, _ in columns)
            values = ", ".join(value for _, value, _ in columns)
            given = [one for _, _, more in columns for one in more]
            cursor.execute(
                f"INSERT INTO {table} ({names}) SELECT {values} FROM {table} WHERE id <= {last}",
                given,
            )


def _column(
    field: Any, by: dict[Any, int], first: Tournament, night: Tournament
) -> tuple[str, str, list[str | datetime | None]]:
    """A column's name, what its copy is, and the values for that."""
    name = _name(field.column)
    if field.primary_key:
        return name, f"{name} + {by[field.model]}", []
    if field.related_model in by:
        return name, f"{name} + {by[field.related_model]}", []
    if field.name == "key":
        return name, f"REPLACE({name}, %s, %s)", [first.slug, night.slug]
    if field.name == "finished_at":
        return name, "%s", [connection.ops.adapt_datetimefield_value(night.finished_at)]
    return name, name, []


def _name(word: str) -> str:
    return connection.ops.quote_name(word)


def newest_job() -> Job:
    """A job that was played last night."""
    done = Job.objects.filter(state=JobState.DONE, tournament__state=TournamentState.FINISHED)
    return done.order_by(F("pk").desc())[0]
