"""Helpers that create drafts, let time pass, and read the obstacles to a start."""

import re
from datetime import timedelta

from django.utils import timezone

from tests.tournament.factories import add_agent
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tests.tournament.simulated_term import (
    HOUR,
    play_jobs,
    play_quickly,
    play_to_completion,
    update_ratings,
)
from tournament.classroom.grades.models import Grading
from tournament.classroom.series import services as schedule
from tournament.domain.agents.models import Check
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.start_guard import (
    start_obstacles,
)
from tournament.pipeline.planning.start_plan import plan_of


def draft(name, hours=None, **fields):
    """With `hours`, the tournament starts by itself after that many hours."""
    if hours is not None:
        fields = {
            "submissions_close_at": timezone.now() + hours * HOUR,
            "starts_itself": True,
        } | fields
    return create_tournament(course=FIRST, name=name, actor=None, layouts=LAYOUTS, **fields)


def final(hours=None, **fields):
    return draft("Final", hours, **{"system": "knockout", "top": 2, "shown_until": HIDDEN} | fields)


def graded(source, **fields):
    kind = "tournament" if isinstance(source, Tournament) else "series"
    Grading.objects.create(course_id=FIRST, name=source.name, **{kind: source}, **fields)
    return source


def league(course, weeks, **fields):
    """The first run is in an hour."""
    first = timezone.now() + HOUR
    return schedule.create_series(
        course=course,
        name="League",
        at=first.time(),
        weekdays=[first.weekday()],
        first_day=first.date(),
        last_day=first.date() + timedelta(weeks=weeks - 1),
        pattern={"layouts": LAYOUTS, "backend": "wasm"},
        **fields,
    )


def wait(clock, delay, **how):
    """Only an upset needs full-length matches, for the ratings."""
    clock.shift(delay + timedelta(minutes=3))
    for _ in range(3):
        play_to_completion(play_jobs if how else play_quickly, **how)
        update_ratings()


def explained(found):
    """Return the obstacles, each of which must have a key, a cause and a remedy."""
    for one in found:
        assert re.fullmatch(r"\S+", one.key)
        assert (one.cause[-1], one.remedy[-1]) == (".", ".")
        assert "None" not in f"{one.key} {one}"
    return list(found)


def guard(tournament):
    tournament.refresh_from_db()
    return explained(start_obstacles(tournament, plan_of(tournament)))


def obstacles(tournament):
    return [one.key for one in guard(tournament)]


def waits_for(tournament):
    tournament.refresh_from_db()
    return [one.key for one in explained(tournament.obstacles)]


def seeds(tournament):
    return [entry.team for entry in tournament.entries.order_by("number")]


def resubmit(teams):
    for team in teams:
        Check.objects.create(agent=add_agent(team), state="done")
