"""The people and submissions that belong to the rows of the dashboard's lists."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from django.db.models import Count, F, Q, QuerySet
from django.utils.html import escape, format_html_join

from pacman_engine.trials.plan import Level
from tournament.core.database.prepared import fetch_prepared
from tournament.domain.agents.enrolled_people import NOT_CLOSED, people
from tournament.domain.agents.models import Agent, Membership
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import Course, CourseRole, Enrolment
from tournament.results.agent_status import FAILING
from tournament.web.grades.gradebook_cells import url_pattern

from .filters import CRASHING, INACTIVE, MISSING
from .progress import TeamStatus

_NAME_FIELDS = (
    *("first_name", "last_name", "email", "login", "number"),
    *(f"user__{name}" for name in ("first_name", "last_name", "username", "is_placeholder")),
)


class Pill(NamedTuple):
    """The parameters of `components/state_pill.html`."""

    state: str
    label: str = ""


# The other team statuses are also states of a submission, and use their pills.
_PILLS = {
    MISSING: Pill("rejected", "No submission"),
    INACTIVE: Pill("withdrawn", "Inactive"),
    CRASHING: Pill(FAILING),
}


@dataclass(frozen=True)
class TeamRow:
    """A team's row. `agent` is the submission that would play, or else the latest one.

    `members` is HTML, because a template takes several times as long to link to each of them.
    """

    team: TeamStatus
    members: str
    agent: Agent | None

    @property
    def pill(self) -> Pill:
        return _PILLS.get(self.team.status) or Pill(self.team.status)

    @property
    def is_crashing(self) -> bool:
        return self.team.status == CRASHING

    @property
    def obstacle(self) -> str:
        """The reason why `agent` does not count as a submission, or ""."""
        if self.agent is None or self.team.status != MISSING:
            return ""
        return "native only" if self.agent.state == AgentState.READY else "rejected"

    @property
    def level(self) -> Level | None:
        return self.agent.level if self.agent else None


def team_rows(course: Course, teams: Sequence[TeamStatus]) -> list[TeamRow]:
    members = _member_links(course, [team.pk for team in teams])
    shown = Q(pk__in=[team.agent for team in teams if team.agent])
    shown |= Q(team__in=[team.pk for team in teams if not team.agent])
    fields = ("team", "version", "state", "uploaded_at", "trial__level", "trial__state")
    agents = Agent.objects.filter(shown).select_related("trial").only(*fields)
    latest = {agent.team_id: agent for agent in agents.order_by("version")}
    return [TeamRow(team, members.get(team.pk, ""), latest.get(team.pk)) for team in teams]


def members_of(course: Course, teams: Collection[int]) -> defaultdict[int, list[Enrolment]]:
    """Map the primary keys of `teams` to their members' enrolments."""
    return _by_team(Enrolment.objects.filter(course=course), teams)


def _member_links(course: Course, teams: Collection[int]) -> dict[int, str]:
    named = Enrolment.objects.filter(course=course).only(*_NAME_FIELDS)
    link = f'<a href="{escape(url_pattern("course:person"))}"><bdi>{{}}</bdi></a>'
    return {
        team: format_html_join(", ", link, ((one.pk, str(one)) for one in members))
        for team, members in _by_team(named, teams).items()
    }


def _by_team(
    enrolled: QuerySet[Enrolment], teams: Collection[int]
) -> defaultdict[int, list[Enrolment]]:
    found = enrolled.filter(user__memberships__team__in=teams)
    members: defaultdict[int, list[Enrolment]] = defaultdict(list)
    for person in found.annotate(team=F("user__memberships__team")).select_related("user"):
        members[person.team].append(person)
    return members


def students_without_team(course: Course, search: str = "") -> QuerySet[Enrolment]:
    return people(course, "alone", search).filter(NOT_CLOSED)


def count_people(course: Course) -> tuple[int, int]:
    """Return the numbers of students without a team and of people who have not registered."""
    ((alone, absent),) = fetch_prepared(_people_counts, course.pk) or [(0, 0)]
    return alone, absent


def _people_counts(course: int) -> QuerySet[Enrolment, Any]:
    in_team = Membership.objects.filter(course=course).values("user")
    enrolled = Enrolment.objects.filter(NOT_CLOSED, course=course, has_left=False)
    counts = (
        enrolled.order_by()
        .values("course")
        .annotate(
            alone=Count("pk", filter=Q(role=CourseRole.STUDENT) & ~Q(user__in=in_team)),
            absent=Count("pk", filter=Q(user__is_placeholder=True)),
        )
    )
    return counts.values_list("alone", "absent")
