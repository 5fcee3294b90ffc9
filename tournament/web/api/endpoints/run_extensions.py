"""Endpoints for extra time in the runs of a series, including those that do not exist yet."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from django.http import Http404, HttpRequest
from ninja import Field, Query, Router, Schema, Status

from tournament.classroom.series import run_extensions
from tournament.classroom.series.models import Series
from tournament.classroom.series.planned_deadlines import FutureRun
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.deadlines import deadline_of
from tournament.domain.tournaments.models import Extension, PlannedExtension
from tournament.pipeline.planning import extensions
from tournament.web.api.access import BearerToken
from tournament.web.api.form_input import DayText
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import TeamReference
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of

from .extensions import HOURS, NewExtension, confirmed_terms, warnings_about
from .series import series_of

router = Router(tags=["Extensions"])
_PATH = "/series/{int:id}/extensions"
_INSTRUCTORS = BearerToken(Resource.MANAGE)
_Granted = Extension | PlannedExtension


class RunExtension(Schema):
    """A later deadline for one team in one run of a series."""

    day: date = Field(description="The date of the run.")
    team: TeamReference
    deadline: datetime
    hours: int | None = Field(description=HOURS)
    reason: str
    has_late_penalty: bool
    counts_for_all: bool


class GrantedRunExtension(RunExtension):
    warnings: list[str] = Field(description="Problems that need your attention.")


class NewRunExtension(NewExtension):
    day: DayText = Field(description="The date of the run.")


@router.get(_PATH, auth=_INSTRUCTORS, response=Page[RunExtension])
def list_run_extensions(request: HttpRequest, id: int, query: Query[PageQuery]) -> dict[str, Any]:
    """List the extensions in the past and future runs of a series, earliest deadline first."""
    found = sorted(_granted(series_of(id)), key=lambda one: (one.until, one.team_id))
    return paginate(request, query, found, lambda page: map(_describe, page))


@router.post(_PATH, auth=_INSTRUCTORS, response={201: GrantedRunExtension})
def grant_run_extension(
    request: SignedInRequest, id: int, body: NewRunExtension
) -> Status[dict[str, Any]]:
    """Give a team a later deadline in one run, with the same rules as in a single tournament."""
    series, day = series_of(id), date.fromisoformat(body.day)
    tournament = series.nights.filter(night=day).first()
    given = confirmed_terms(body, course_of(request), tournament)
    run = FutureRun(series, day)
    outcome = run_extensions.extend(run=run, actor=request.user, **given)
    granted = _describe(_find(series, body.day, body.team))
    return Status(201, {**granted, "warnings": warnings_about(outcome, tournament)})


@router.delete(_PATH + "/{slug:day}/{slug:team}", auth=_INSTRUCTORS, response={204: None})
def revoke_run_extension(request: SignedInRequest, id: int, day: str, team: str) -> Status[None]:
    """Revoke a team's extension for the run on `day`, such as 2027-03-01, unless it is settled."""
    found = _find(series_of(id), day, team)
    if isinstance(found, Extension):
        extensions.revoke(extension=found, actor=request.user)
    else:
        run_extensions.revoke(found)
    return Status(204, None)


def _granted(series: Series, **filters: str) -> list[_Granted]:
    existing = Extension.objects.filter(tournament__series=series, **filters)
    planned = series.planned_extensions.filter(**filters)
    return [*existing.select_related("team", "tournament"), *planned.select_related("team")]


def _find(series: Series, day: str, team: str) -> _Granted:
    for one in _granted(series, team__slug=team):
        if str(_day(one)) == day:
            return one
    raise Http404("This team has no extension in this run.")


def _day(one: _Granted) -> date | None:
    return one.tournament.night if isinstance(one, Extension) else one.day


def _describe(one: _Granted) -> dict[str, Any]:
    has_penalty = deadline_of(one).has_penalty if isinstance(one, Extension) else one.is_penalised
    return {
        "day": _day(one),
        "team": one.team,
        "deadline": one.until,
        "hours": one.hours,
        "reason": one.reason,
        "has_late_penalty": has_penalty,
        "counts_for_all": one.counts_for_all,
    }
