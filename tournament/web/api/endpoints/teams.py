"""Endpoints for teams."""

from __future__ import annotations

from collections import defaultdict
from functools import partial
from typing import Any

from django.conf import settings
from django.http import HttpRequest
from django.shortcuts import get_object_or_404
from ninja import Field, Query, Router, Schema
from pydantic import ConfigDict

from tournament.domain.accounts.models import TokenScope
from tournament.domain.agents import models, selectors
from tournament.domain.permissions import Resource, allowed, may_see_members, require
from tournament.pipeline.submissions import activation
from tournament.results.agent_status import failing_for_staff, failing_ids
from tournament.results.ratings.leaderboard import leaderboard
from tournament.web.agents.failures import open_failures
from tournament.web.agents.team_header import team_header
from tournament.web.agents.views.uploads import NO_TEAM
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import invalid
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.problems import Problem
from tournament.web.api.schemas import TeamReference, absolute_url
from tournament.web.common.access import SignedInRequest, may
from tournament.web.common.current_course import course_of

from .check_reports import SubmissionError, describe_failure
from .submission_schemas import Submission, SubmissionSummary, describe, summarise

router = Router(tags=["Teams"])


class TeamMember(Schema):
    name: str = Field(description="The display name. Staff get the name on the roster, if any.")
    username: str | None = Field(description="Null unless you are on the staff.")
    is_lead: bool


class Team(TeamReference):
    """A group of students who submit code together, or a baseline."""

    url: str
    is_baseline: bool
    members: list[TeamMember] | None = Field(
        description="Null if the course hides the members' names from you."
    )
    rank: int | None = Field(description="The team's rank on the leaderboard.")
    rating: int | None
    active_version: int | None = Field(description="The version of the active submission.")
    latest_submission: SubmissionSummary | None = Field(
        description="Null unless you are in the team or on the staff."
    )


class MyTeam(Schema):
    """The status of your own team."""

    team: Team
    active_submission: Submission | None
    latest_submission: Submission | None
    error: SubmissionError | None = Field(
        description="The first error to fix in the latest submission, or else in the active one."
    )
    rank: int | None = Field(description="The team's rank on the leaderboard.")
    ranked_teams: int | None = Field(description="The number of teams that have a rank.")
    rating: int | None = Field(description="Null until the active submission has been rated.")
    rating_margin: int | None = Field(description="The rating's margin of error.")
    max_upload_bytes: int = Field(description="The size of the largest file that you can submit.")


class ActiveSubmissionChoice(Schema):
    model_config = ConfigDict(extra="forbid")

    submission: int | None = Field(
        strict=True,
        ge=1,
        le=2**53,
        description="The ID of an accepted submission, or null for the latest accepted one.",
    )


@router.get(
    "/courses/{slug:course}/teams", auth=BearerToken(Resource.STANDINGS), response=Page[Team]
)
def list_teams(request: HttpRequest, course: str, query: Query[PageQuery]) -> dict[str, Any]:
    """List a course's teams by name, without the baselines."""
    teams = selectors.in_natural_order(selectors.teams_matching("", course_of(request)))
    return paginate(request, query, teams, partial(_describe_teams, request))


@router.get("/teams/{slug:slug}", auth=BearerToken(Resource.STANDINGS), response=Team)
def get_team(request: HttpRequest, slug: str) -> Team:
    """Return a team or a baseline."""
    return _describe_teams(request, [get_object_or_404(models.Team, slug=slug)])[0]


@router.get("/courses/{slug:course}/my-team", auth=BearerToken(Resource.ACCOUNT), response=MyTeam)
def get_my_team(request: SignedInRequest, course: str) -> MyTeam:
    """Return your team's status. Without a team, the response is 404 with the code `no-team`."""
    team = selectors.team_of(request.user, course_of(request))
    if team is None:
        raise Problem(404, "no-team", NO_TEAM)
    return _describe_own_team(request, team)


@router.put(
    "/teams/{slug:slug}/active-submission",
    auth=BearerToken(Resource.ACCOUNT, TokenScope.SUBMIT),
    response=MyTeam,
)
def set_active_submission(
    request: SignedInRequest, slug: str, choice: ActiveSubmissionChoice
) -> MyTeam:
    """Choose the submission that plays for your team.

    The next submission that passes its check becomes active instead. Tournaments that have started
    or are past their deadline are not affected.
    """
    team = get_object_or_404(models.Team, slug=slug)
    require(request.user, Resource.UPLOAD, team)
    if choice.submission is None:
        activation.use_latest(team=team, user=request.user)
    elif agent := team.agents.filter(pk=choice.submission).first():
        activation.choose(agent=agent, user=request.user)
    else:
        raise invalid(("submission", "Your team has no submission with this ID."))
    return _describe_own_team(request, team)


def _describe_own_team(request: HttpRequest, team: models.Team) -> MyTeam:
    header, newest = team_header(team), selectors.versions(team).first()
    line, latest = header.line, describe(newest) if newest else None
    rating = line.rating if line and header.is_rated else None
    active = latest if header.active == newest else None
    failures = open_failures(newest, header.active)
    return MyTeam(
        team=_describe_teams(request, [team])[0],
        active_submission=active or (describe(header.active) if header.active else None),
        latest_submission=latest,
        error=describe_failure(failures[0]) if failures else None,
        rank=line.rank if line and line.rank else None,
        ranked_teams=line.teams if line else None,
        rating=rating.points if rating else None,
        rating_margin=rating.margin if rating else None,
        max_upload_bytes=settings.UPLOAD_MAX_BYTES,
    )


def _describe_teams(request: HttpRequest, teams: list[models.Team]) -> list[Team]:
    """Describe teams of the request's course, with a fixed number of queries."""
    lines = {line.team.pk: line for line in leaderboard(course=course_of(request))}
    active = {one.team_id: one for one in selectors.playing_agents_of([one.pk for one in teams])}
    latest = _latest_submissions(request, teams, {agent.pk for agent in active.values()})
    members = _members(request, teams)
    return [
        Team(
            slug=team.slug,
            name=team.name,
            url=absolute_url(team.get_absolute_url()),
            is_baseline=team.is_baseline,
            members=members[team.pk] if may_see_members(request.user, team) else None,
            rank=line.rank if line and line.rank else None,
            rating=line.rating.points if line and line.rating and line.is_rated else None,
            active_version=active[team.pk].version if team.pk in active else None,
            latest_submission=latest.get(team.pk),
        )
        for team in teams
        for line in (lines.get(team.pk),)
    ]


def _latest_submissions(
    request: HttpRequest, teams: list[models.Team], active: set[int]
) -> dict[int, SubmissionSummary]:
    """Return the newest submission of each team whose submissions the user may see."""
    visible = [team for team in teams if allowed(request.user, Resource.LOGS, team)]
    agents = list(selectors.newest_versions(visible))
    if may(request, Resource.STAFF):
        failing = failing_for_staff(course_of(request).pk, [agent.pk for agent in agents])
    else:
        failing = failing_ids(agents)
    return {agent.team_id: summarise(agent, active, failing) for agent in agents}


def _members(request: HttpRequest, teams: list[models.Team]) -> dict[int, list[TeamMember]]:
    is_staff = may(request, Resource.STAFF)
    found = defaultdict(list)
    for member in selectors.members_of(teams):
        roster_name = vars(member)["roster_name"] if is_staff else ""
        username = member.user.username if is_staff else None
        found[member.team_id].append(
            TeamMember(
                name=roster_name or str(member.user), username=username, is_lead=member.is_lead
            )
        )
    return found
