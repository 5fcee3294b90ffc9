"""The teams for which one person took part in the course's tournaments."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from itertools import groupby
from typing import NamedTuple

from django.db.models import QuerySet

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Participant, Tournament
from tournament.domain.tournaments.states import TournamentState


class Played(NamedTuple):
    """A person's team in one started tournament. The team fields are empty if they were absent."""

    pk: int
    name: str
    slug: str
    series: int | None
    series_name: str | None
    day: date | None
    team_name: str
    team_slug: str
    entry_state: str


@dataclass(frozen=True)
class Stretch:
    """A single tournament, or consecutive runs in which the person counted for the same team."""

    first: Played
    last: Played
    runs: int


def started_tournaments(course: int) -> QuerySet[Tournament]:
    started = Tournament.objects.filter(course=course).exclude(started_at=None)
    return started.exclude(state=TournamentState.CANCELLED)


def played(person: Enrolment) -> list[Played]:
    """Return the person's team in each started tournament, oldest first, grouped by series."""
    own = Participant.objects.filter(user=person.user_id, entry__team__course=person.course_id)
    rows = own.order_by().values_list(
        "entry__tournament", "entry__team__name", "entry__team__slug", "entry__state"
    )
    teams = {tournament: team for tournament, *team in rows}
    found = started_tournaments(person.course_id).order_by("started_at", "pk")
    groups: dict[tuple[int | None, int], list[Played]] = {}
    for row in found.values_list("pk", "name", "slug", "series", "series__name", "night"):
        one = Played(*row, *teams.get(row[0], ["", "", ""]))
        groups.setdefault(_group(one), []).append(one)
    by_day = (sorted(group, key=lambda one: one.day or date.min) for group in groups.values())
    return [one for group in by_day for one in group]


def last_teams(people: Sequence[Enrolment]) -> dict[int, Team]:
    """Return the teams that these people were in when they left the course, by the user's ID.

    Where older software did not store that team, the one that they last played for is used.
    """
    keys = {one.user_id: one.last_team for one in people if one.last_team or one.has_left}
    if not keys:
        return {}
    played = Participant.objects.filter(
        user__in=[user for user, team in keys.items() if not team],
        entry__team__course=people[0].course_id,
    )
    keys |= dict(
        played.order_by("entry__tournament__started_at").values_list("user", "entry__team")
    )
    teams = Team.objects.in_bulk(set(keys.values()) - {None})
    return {user: teams[team] for user, team in keys.items() if team in teams}


def stretches(tournaments: list[Played]) -> list[Stretch]:
    groups = groupby(tournaments, lambda one: (_group(one), one.team_slug, one.entry_state))
    runs = [list(run) for _, run in groups]
    return [Stretch(run[0], run[-1], len(run)) for run in runs]


def _group(one: Played) -> tuple[int | None, int]:
    return one.series, 0 if one.series else one.pk
