"""The tournaments that a page adds up: one of them, the runs of a league, or a whole course."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from django.db.models import QuerySet

from tournament.classroom.series.models import Series
from tournament.domain.courses.models import AnyCourse
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.domain.tournaments.visibility import not_hidden


@dataclass(frozen=True)
class Scope:
    """Tournaments, newest first. `query` selects the same ones on a team's pages."""

    tournaments: Sequence[Tournament]
    query: dict[str, str]


def _started(tournaments: QuerySet[Tournament], *, with_hidden: bool) -> list[Tournament]:
    started = tournaments.filter(state__in=STARTED_STATES).order_by("-started_at", "-pk")
    if with_hidden:
        return [one.in_full() for one in started]
    return list(started.filter(not_hidden("")))


def tournament_scope(tournament: Tournament) -> Scope:
    return Scope([tournament], {"tournament": tournament.slug})


def league_scope(series: Series, *, with_hidden: bool) -> Scope:
    runs = _started(series.nights.all(), with_hidden=with_hidden)
    return Scope(runs, {"league": str(series.pk)})


def course_scope(course: AnyCourse) -> Scope:
    return Scope(_started(Tournament.objects.filter(course=course), with_hidden=False), {})
