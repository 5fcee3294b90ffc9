"""Endpoints for practice matches."""

from __future__ import annotations

from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from ninja import Query, Router, Status

from pacman_engine.teams.faults import Side
from tournament.classroom.practice import opponents, selectors, services
from tournament.classroom.practice.models import Practice
from tournament.domain.accounts.models import TokenScope
from tournament.domain.agents.models import Team
from tournament.domain.agents.selectors import team_of
from tournament.domain.games.selectors import game_layouts, game_of
from tournament.domain.permissions import Resource, allowed, require
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import cleaned_data
from tournament.web.api.match_documents import MatchLogs, MatchReplay, match_logs, replay_response
from tournament.web.api.pagination import Page, paginate
from tournament.web.api.practice_schemas import (
    PracticeDetail,
    PracticeMatch,
    PracticeOpponent,
    PracticeOptions,
    PracticeQuery,
    PracticeRequest,
    PracticeRun,
    PracticeSubmission,
    describe_detail,
    describe_matches,
    describe_runs,
)
from tournament.web.api.problems import Problem
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.practice import match_views, views
from tournament.web.practice.forms import PracticeForm

router = Router(tags=["Practice"])
_COURSE = "/courses/{slug:course}"
_MATCH = "/practice/{int:id}/matches/{int:number}"
_WRITE = BearerToken(Resource.ACCOUNT, TokenScope.SUBMIT)
_FIELD_NAMES = {"agent": "submission", "boards": "layouts", "publishes": "make_public"}


@router.get(
    f"{_COURSE}/practice-options", auth=BearerToken(Resource.ACCOUNT), response=PracticeOptions
)
def get_practice_options(request: SignedInRequest, course: str) -> PracticeOptions:
    """Return the submissions, opponents and layouts that you can practise with, and your quota."""
    team = _own_team(request, 404)
    return PracticeOptions(
        submissions=[PracticeSubmission.from_orm(one) for one in selectors.own_versions(team.pk)],
        opponents=[
            PracticeOpponent(key=one.key, name=str(one), group=group)
            for group, members in opponents.available_to(team).items()
            for one in members
        ],
        layouts=[layout.name for layout in game_layouts(game_of(team.course_id))],
        matches_left=selectors.quota_of(team).matches_left,
        matches_per_day=team.course.practice_matches,
    )


@router.post(f"{_COURSE}/practice", auth=_WRITE, response={201: PracticeDetail})
def request_practice(
    request: SignedInRequest, course: str, body: PracticeRequest
) -> Status[PracticeDetail]:
    """Queue two practice matches per layout, one as red and one as blue.

    A team has one practice run at a time. The status is 409 while another is waiting, and if the
    team's quota is too small.
    """
    team = _own_team(request, 409)
    require(request.user, Resource.UPLOAD, team)
    versions = selectors.own_versions(team.pk)
    if not versions:
        detail = "Your team has no accepted submission that runs in the sandbox. Submit one first."
        raise Problem(409, "no-submission", detail)
    form = PracticeForm(
        {},
        versions=versions,
        offered=opponents.available_to(team),
        boards=game_layouts(game_of(team.course_id)),
    )
    given = {name: getattr(body, _FIELD_NAMES.get(name, name)) for name in form.fields}
    form.data = {
        name: form.fields[name].initial if value is None else value for name, value in given.items()
    }
    for field in form.fields.values():
        field.error_messages["invalid_choice"] = (
            f"This is not available. /api/v1/courses/{course}/practice-options lists the choices."
        )
    practice = services.practise(**cleaned_data(form, _FIELD_NAMES))
    return Status(201, describe_detail(request, practice))


@router.get(f"{_COURSE}/practice", auth=BearerToken(Resource.STANDINGS), response=Page[PracticeRun])
def list_practice_runs(
    request: HttpRequest, course: str, query: Query[PracticeQuery]
) -> dict[str, Any]:
    """List a team's practice runs, and other teams' runs against it, newest first.

    Only the team and staff see runs that are not public.
    """
    if query.team:
        team = Team.objects.filter(course=course_of(request), slug=query.team).first()
        if team is None:
            raise Http404("There is no such team in this course.")
    else:
        team = team_of(request.user, course_of(request)) if request.user.is_authenticated else None
    if team is None:
        return paginate(request, query, Practice.objects.none())
    runs = selectors.practices_of(team, private=allowed(request.user, Resource.LOGS, team))
    return paginate(request, query, runs, describe_runs)


@router.get("/practice/{int:id}", auth=BearerToken(Resource.REPLAY), response=PracticeDetail)
def get_practice_run(request: HttpRequest, id: int) -> PracticeDetail:
    """Return a practice run with the matches played so far.

    Only its teams and staff can see a run that is not public.
    """
    return describe_detail(request, views.get_visible_practice(request, id))


@router.post("/practice/{int:id}/stop", auth=_WRITE, response=PracticeDetail)
def stop_practice_run(request: HttpRequest, id: int) -> PracticeDetail:
    """Stop a practice run, and keep the matches played so far. A run that has ended is unchanged.

    The team that requested the run can stop it, and so can instructors.
    """
    views.stop_practice(request, id)
    return describe_detail(request, views.get_visible_practice(request, id))


@router.get(_MATCH, auth=BearerToken(Resource.REPLAY), response=PracticeMatch)
def get_practice_match(request: HttpRequest, id: int, number: int) -> PracticeMatch:
    """Return one match of a practice run."""
    match = match_views.get_match(request, id, number)
    return describe_matches(request, match.practice, [match])[0]


@router.get(f"{_MATCH}/replay", auth=BearerToken(Resource.REPLAY), response=MatchReplay)
def get_practice_replay(request: HttpRequest, id: int, number: int) -> HttpResponse:
    """Return a practice match's replay. The status is 410 if the replay has been removed."""
    return replay_response(match_views.find(request, id, number))


@router.get(f"{_MATCH}/logs/{{side}}", auth=BearerToken(Resource.ACCOUNT), response=MatchLogs)
def get_practice_logs(request: HttpRequest, id: int, number: int, side: Side) -> dict[str, Any]:
    """Return a team's output, error and debug drawings in a practice match.

    Only that team and staff can read them. The status is 410 if the logs have been removed.
    """
    return match_logs(request, match_views.find(request, id, number), side)


def _own_team(request: SignedInRequest, status: int) -> Team:
    team = team_of(request.user, course_of(request))
    if team is None:
        raise Problem(status, "no-team", "You are not in a team. Create or join one on the site.")
    return team
