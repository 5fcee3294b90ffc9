"""A course's next deadline, its last run, and the status of each team. For staff only."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from django.db.models import Case, Exists, OuterRef, Q, QuerySet, Subquery, Value, When
from django.db.models.functions import Concat

from tournament.core.database.prepared import fetch_prepared
from tournament.domain.accounts.names import natural_sort_key
from tournament.domain.agents.active_version import by_priority
from tournament.domain.agents.models import Agent, Membership, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.deadlines import active_extensions, earliest_open
from tournament.domain.tournaments.models import PERSONAL, Backend, Tournament
from tournament.domain.tournaments.states import STARTED_STATES, TournamentState
from tournament.results.agent_status import failing_for_staff

from .filters import ALL, CHECKING, CRASHING, EXTENDED, INACTIVE, MISSING, READY

_STATUS_ORDER = (CRASHING, MISSING, CHECKING, READY, INACTIVE)


class TeamStatus(NamedTuple):
    """A team and its status. `agent` is the primary key of the submission that would play."""

    pk: int
    name: str
    slug: str
    status: str
    agent: int | None
    extended_until: datetime | None

    def is_in(self, key: str) -> bool:
        if self.status == INACTIVE:
            return key == INACTIVE
        return self.extended_until is not None if key == EXTENDED else key in (ALL, self.status)


@dataclass(frozen=True)
class CourseProgress:
    """The dashboard's data. `teams` is sorted by status, worst first, and then by name."""

    upcoming: Tournament | None
    last: Tournament | None
    teams: list[TeamStatus]

    def teams_in(self, key: str) -> list[TeamStatus]:
        return [team for team in self.teams if team.is_in(key)]


def course_progress(course: Course) -> CourseProgress:
    upcoming, last = _next_and_last(course)
    is_native = upcoming is None or upcoming.backend == Backend.NATIVE
    rows = fetch_prepared(_team_rows, course.pk, is_native)
    crashing = failing_for_staff(
        course.pk, [agent for *_, agent, _, plays in rows if agent and plays]
    )
    extended = _extensions(course)

    def status(agent: int | None, is_checking: bool, plays: bool) -> str:
        if not plays:
            return INACTIVE
        if agent is None:
            return CHECKING if is_checking else MISSING
        return CRASHING if agent in crashing else READY

    teams = [
        TeamStatus(pk, name, slug, status(agent, is_checking, plays), agent, extended.get(pk))
        for pk, name, slug, agent, is_checking, plays in rows
    ]
    teams.sort(key=lambda team: (_STATUS_ORDER.index(team.status), natural_sort_key(team.name)))
    return CourseProgress(upcoming, last, teams)


def _next_and_last(course: Course) -> tuple[Tournament | None, Tournament | None]:
    """Return the draft with the earliest open deadline, and the tournament that started last."""
    started = course.tournaments.filter(state__in=STARTED_STATES).order_by("-started_at", "-pk")
    is_open = Q(state=TournamentState.DRAFT, submissions_close_at__gte=earliest_open())
    found = course.tournaments.filter(is_open | Q(pk=Subquery(started.values("pk")[:1])))
    found = found.order_by("submissions_close_at", "pk")
    upcoming = next((one for one in found if one.state == TournamentState.DRAFT), None)
    last = next((one for one in found if one.state != TournamentState.DRAFT), None)
    return None if course.archived_at else upcoming, last


def _team_rows(course: int, is_native: bool) -> QuerySet[Team, Any]:
    """Return (ID, name, slug, active submission ID, is being checked, plays) per student team."""
    own = Agent.objects.filter(team=OuterRef("pk"))
    ready = own.filter(Q() if is_native else Q(native_only=False), state=AgentState.READY)
    competes = Q(Exists(Membership.objects.filter(team=OuterRef("pk"))))
    competes |= Q(plays_without_members=True, retired=False)
    teams = Team.objects.filter(course=course, is_baseline=False).order_by()
    return teams.annotate(
        active=Subquery(by_priority(ready).values("pk")[:1]),
        is_checking=Exists(own.filter(state=AgentState.CHECKING)),
        plays=Case(When(competes, then=1), default=0),
        both_names=Case(
            When(private_name="", then="name"),
            default=Concat("name", Value(" ("), "private_name", Value(")")),
        ),
    ).values_list("pk", "both_names", "slug", "active", "is_checking", "plays")


def _extensions(course: Course) -> Mapping[int, datetime]:
    """Return the end of each team's next extension, including those from accommodations."""
    found = active_extensions().filter(PERSONAL, tournament__course=course)
    found = found.filter(until__gte=earliest_open()).exclude(
        tournament__state=TournamentState.CANCELLED
    )
    return dict(found.order_by("-until").values_list("team", "until"))
