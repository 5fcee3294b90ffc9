"""Queries for teams, submissions and invitations."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery, Value
from django.db.models.functions import Concat, Trim
from django.utils import timezone

from tournament.core.background.work import WorkState
from tournament.core.database import folding
from tournament.core.database.folding import Folded
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import natural_sort_key
from tournament.domain.agents.enrolled_people import people
from tournament.domain.courses.models import AnyCourse, Enrolment

from .active_version import active_versions, by_priority
from .models import PLAYS, Agent, Check, Invitation, Membership, Team
from .states import AgentState, InvitationState

if TYPE_CHECKING:
    from .active_version import AgentWithPriority


def ready_agents(course: AnyCourse) -> QuerySet[Agent]:
    """Return the active submission of each playing team and baseline, sorted by team name."""
    teams = Team.objects.filter(PLAYS, course=course).distinct()
    ready = Agent.objects.filter(state=AgentState.READY)
    return active_versions(teams, ready).order_by(Folded("team__name"), "team")


def latest_agent(team: Team) -> AgentWithPriority | None:
    """Return the team's newest submission, with its check and trial matches loaded.

    The row has the annotations that `by_priority` adds.
    """
    known = team.agents.select_related("check_row", "trial", "team")
    return by_priority(_with_recheck_flag(known)).order_by("-version").first()


def playing_agent(team: Team) -> AgentWithPriority | None:
    """Return the team's active submission, which is the version that would play now."""
    ready = team.agents.filter(state=AgentState.READY).select_related("trial")
    return by_priority(_with_recheck_flag(ready)).first()


def _with_recheck_flag(agents: QuerySet[Agent]) -> QuerySet[Agent]:
    """Annotate `fails_recheck`, which saves a page the query for errors that do not exist."""
    failing = Agent.objects.filter(pk=OuterRef("pk"), recheck__fault__isnull=False)
    return agents.annotate(fails_recheck=Exists(failing))


def playing_agents_of(teams: Iterable[int]) -> QuerySet[AgentWithPriority]:
    ready = Agent.objects.filter(state=AgentState.READY)
    return active_versions(Team.objects.filter(pk__in=teams), ready)


def latest_ready_agent(team: Team) -> Agent | None:
    return team.agents.filter(state=AgentState.READY).order_by("-version").first()


def team_of(user: User, course: AnyCourse) -> Team | None:
    return Team.objects.filter(course=course, members=user).first()


def versions(team: Team) -> QuerySet[Agent]:
    """Return the team's submissions, newest first, with their checks and uploaders."""
    return with_details(team.agents.order_by("-version"))


def newest_versions(teams: Iterable[Team]) -> QuerySet[Agent]:
    newest = Agent.objects.filter(team=OuterRef("team")).order_by("-version").values("pk")[:1]
    return with_details(Agent.objects.filter(team__in=teams, pk=Subquery(newest)))


def with_details(agents: QuerySet[Agent]) -> QuerySet[Agent]:
    """Preload the submissions' teams, uploaders, checks and trials, without their reports."""
    related = ("check_row", "trial", "uploaded_by", "added_by", "team")
    return agents.select_related(*related).defer("check_row__report", "trial__report")


def authored_by(user: User) -> QuerySet[Agent]:
    """Return the submissions that the user uploaded, or that staff added to the user's teams."""
    for_team = Q(added_by__isnull=False, team__in=user.memberships.values("team"))
    return Agent.objects.filter(Q(uploaded_by=user) | for_team)


def members(team: Team) -> QuerySet[Membership]:
    return members_of([team])


def members_of(teams: Iterable[Team]) -> QuerySet[Membership]:
    """Return the teams' memberships in the order of joining.

    Each is annotated with the member's `enrolment` ID and full `roster_name`.
    """
    enrolled = Enrolment.objects.filter(course=OuterRef("course"), user=OuterRef("user"))
    name = Trim(Concat("first_name", Value(" "), "last_name"))
    memberships = Membership.objects.filter(team__in=teams)
    return memberships.select_related("user").annotate(
        enrolment=Subquery(enrolled.values("pk")), roster_name=Subquery(enrolled.values(name=name))
    )


def open_invitations(team: Team) -> QuerySet[Invitation]:
    return _open(Invitation.objects.filter(team=team)).select_related("invitee", "team", "mail")


def invitations_for(
    user: User, held: int | None = None, *, course: AnyCourse
) -> QuerySet[Invitation]:
    """Return the open invitations that `user` may answer.

    `held` is the primary key of an emailed invitation whose link the user has opened.
    """
    found = Invitation.objects.filter(addressed_to(user, held), team__course=course)
    return _open(found).select_related("team", "invited_by")


def addressed_to(user: User, held: int | None) -> Q:
    """Return a filter for the invitations addressed to `user`, including closed and expired ones.

    `held` is the primary key of an emailed invitation whose link the user has opened.
    """
    return Q(invitee=user) | Q(invitee=None, pk=held)


def _open(invitations: QuerySet[Invitation]) -> QuerySet[Invitation]:
    return invitations.filter(state=InvitationState.OPEN, expires_at__gt=timezone.now())


@dataclass(frozen=True)
class TeamRow:
    team: Team
    people: list[Enrolment]
    latest: Agent | None


def team_rows(teams: Iterable[Team]) -> list[TeamRow]:
    teams = list(teams)
    members: dict[int, list[Enrolment]] = {team.pk: [] for team in teams}
    own = Membership.objects.filter(course=OuterRef("course"), user=OuterRef("user"))
    enrolled = Enrolment.objects.filter(course__in={team.course_id for team in teams})
    placed = enrolled.annotate(team=Subquery(own.values("team"))).select_related("user")
    for person in placed.filter(team__in=members):
        members[person.team].append(person)
    latest = {agent.team_id: agent for agent in newest_versions(teams)}
    return [TeamRow(team, members[team.pk], latest.get(team.pk)) for team in teams]


def teams_matching(search: str, course: AnyCourse) -> QuerySet[Team]:
    """Search a course's teams by team name or member name. An empty search returns all teams."""
    teams = Team.objects.filter(course=course, is_baseline=False).order_by(Folded("name"), "pk")
    if not search:
        return teams
    members = Membership.objects.filter(user__in=people(course, search=search).values("user"))
    by_name = Q(pk__in=folding.search(teams, ["name"], search))
    return teams.filter(by_name | Q(pk__in=members.values("team")))


def in_natural_order(teams: Iterable[Team]) -> list[Team]:
    """Sort teams by name, so that "Team 2" comes before "Team 10"."""
    return sorted(teams, key=lambda team: natural_sort_key(team.name_key))


def failed_checks(course: AnyCourse) -> QuerySet[Check]:
    """Return the submission checks that hit a server error and need an instructor's attention."""
    return (
        Check.objects.filter(state=WorkState.FAILED, agent__team__course=course)
        .select_related("agent__team")
        .defer("report")
        .order_by("-finished_at")
    )


def lock_team(pk: int) -> Team:
    """Return a team with its row locked until the end of the transaction, to serialise changes."""
    return Team.objects.select_for_update().get(pk=pk)
