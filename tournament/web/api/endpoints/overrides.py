"""Endpoints for overriding grades, excusing students and filling in manual columns."""

from __future__ import annotations

from datetime import datetime
from typing import Any, Literal

from django.http import Http404, HttpRequest
from ninja import Field, Query, Router, Schema, Status

from tournament.classroom.grades import models, override_services
from tournament.classroom.grades.override_services import Target, override_of, version_of
from tournament.classroom.grades.rules import scaled_value
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import cleaned_data
from tournament.web.api.form_input import StrictBody
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import PersonReference, TeamReference
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.grades.override_forms import OverrideForm
from tournament.web.grades.views import get_grading

router = Router(tags=["Grades"])
_PATH = "/gradings/{int:id}/overrides"
_OF_STUDENT, _OF_TEAM = _PATH + "/students/{int:student}", _PATH + "/teams/{slug:team}"
_GRADERS = BearerToken(Resource.OVERRIDES)


class Override(Schema):
    """A change to the grade of either one student or one team."""

    student: PersonReference | None
    team: TeamReference | None
    kind: models.Override.Kind
    value: float | None = Field(description="The grade, or the marks added. Null for an excuse.")
    is_extra_credit: bool
    comment: str
    changed_at: datetime
    version: str


class NewOverride(StrictBody):
    kind: Literal["set", "adjust", "excuse"] = Field(
        "set", description="An excuse leaves the column out of one student's total."
    )
    value: float | None = Field(None, description="The grade, or the marks to add or deduct.")
    comment: str = Field(
        "", description="Students read it. It is optional for an excuse or a manual column."
    )
    is_extra_credit: bool = Field(False, description="Allow a grade above the maximum.")
    version: str | None = Field(
        None,
        description="The `version` that you saw, or empty if there was no override. If someone has"
        " changed it since, the response is 409. Null replaces any override.",
    )


@router.get(_PATH, auth=BearerToken(Resource.STAFF), response=Page[Override])
def list_overrides(request: HttpRequest, id: int, query: Query[PageQuery]) -> dict[str, Any]:
    """List the overrides of a grading, or the entries of a manual column, oldest first."""
    grading = get_grading(id)
    found = grading.overrides.select_related("person__user", "team").order_by("pk")
    return paginate(request, query, found, lambda page: (_describe(grading, one) for one in page))


@router.put(_OF_STUDENT, auth=_GRADERS, response=Override)
def override_student(
    request: SignedInRequest, id: int, student: int, body: NewOverride
) -> dict[str, Any]:
    """Set or adjust a student's grade, or excuse the student. It takes effect when you publish."""
    return _save(request, get_grading(id), _student(request, student), body)


@router.delete(_OF_STUDENT, auth=_GRADERS, response={204: None})
def remove_student_override(request: SignedInRequest, id: int, student: int) -> Status[None]:
    """Remove a student's override or excuse."""
    return _remove(request, get_grading(id), _student(request, student))


@router.put(_OF_TEAM, auth=_GRADERS, response=Override)
def override_team(
    request: SignedInRequest, id: int, team: str, body: NewOverride
) -> dict[str, Any]:
    """Set or adjust a team's grade. A member's own override is applied afterwards.

    It belongs to the students who were the team's when it was first set, even if they change teams.
    """
    return _save(request, get_grading(id), _team(request, team), body)


@router.delete(_OF_TEAM, auth=_GRADERS, response={204: None})
def remove_team_override(request: SignedInRequest, id: int, team: str) -> Status[None]:
    """Remove a team's override."""
    return _remove(request, get_grading(id), _team(request, team))


def _student(request: HttpRequest, key: int) -> Target:
    if found := course_of(request).enrolments.filter(pk=key).first():
        return found
    raise Http404("There is no such student.")


def _team(request: HttpRequest, slug: str) -> Target:
    if found := course_of(request).teams.filter(slug=slug, is_baseline=False).first():
        return found
    raise Http404("There is no such team.")


def _save(
    request: SignedInRequest, grading: models.Grading, target: Target, body: NewOverride
) -> dict[str, Any]:
    old = override_of(grading, target)
    data = body.model_dump(exclude={"version"}, exclude_none=True)
    data["seen"] = version_of(old) if body.version is None else body.version
    if body.value is not None:
        data["value"] = repr(body.value)
    form = OverrideForm(data, grading=grading, override=old, is_team=isinstance(target, Team))
    given = cleaned_data(form, {"seen": "version"})
    override_services.save(grading=grading, target=target, actor=request.user, **given)
    saved = override_of(grading, target)
    if saved is None:
        raise Http404("Someone else has just removed this override.")
    return _describe(grading, saved)


def _remove(request: SignedInRequest, grading: models.Grading, target: Target) -> Status[None]:
    if not (old := override_of(grading, target)):
        raise Http404("This grade has no override.")
    seen = version_of(old)
    override_services.remove(grading=grading, target=target, seen=seen, actor=request.user)
    return Status(204, None)


def _describe(grading: models.Grading, one: models.Override) -> dict[str, Any]:
    is_excuse = one.kind == models.Override.Kind.EXCUSE
    return {
        "student": one.person,
        "team": one.team,
        "kind": one.kind,
        "value": None if is_excuse else scaled_value(one, grading.most),
        "is_extra_credit": one.is_extra_credit,
        "comment": one.comment,
        "changed_at": one.changed_at,
        "version": version_of(one),
    }
