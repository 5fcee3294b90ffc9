"""Endpoints for extra time that applies to every deadline."""

from __future__ import annotations

from typing import Any

from django.http import Http404, HttpRequest
from ninja import Field, Query, Router, Schema, Status

from tournament.domain.permissions import Resource
from tournament.pipeline.planning import accommodations
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import cleaned_data, invalid
from tournament.web.api.form_input import Slug, StrictBody, person_of, query_dict, team_keys
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import PersonReference, TeamReference
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.extensions.forms import EVERY_DEADLINE, ExtraTimeForm

router = Router(tags=["Extensions"])
_PATH = "/courses/{slug:course}/accommodations"
_INSTRUCTORS = BearerToken(Resource.MANAGE)


class Accommodation(Schema):
    """Extra time for every deadline, of either one student or one team."""

    id: int
    student: PersonReference | None = Field(validation_alias="person")
    team: TeamReference | None
    hours: int
    reason: str


class NewAccommodation(StrictBody):
    student: int | None = Field(None, description="A student's ID. Give this or `team`.")
    team: Slug | None = Field(None, description="A team's slug.")
    hours: int
    reason: str = Field("", description="Visible only to the staff.")


@router.get(_PATH, auth=_INSTRUCTORS, response=Page[Accommodation])
def list_accommodations(
    request: HttpRequest, course: str, query: Query[PageQuery]
) -> dict[str, Any]:
    """List the extra time that applies to every deadline, oldest first."""
    found = course_of(request).accommodations.select_related("person__user", "team")
    return paginate(request, query, found)


@router.post(_PATH, auth=_INSTRUCTORS, response={201: Accommodation})
def grant_accommodation(
    request: SignedInRequest, course: str, body: NewAccommodation
) -> Status[Any]:
    """Give a student or a team extra hours for every deadline from now on.

    This replaces the hours that they had. A student's hours apply to whichever team they are in.
    """
    own = course_of(request)
    if (body.student is None) == (body.team is None):
        raise invalid(("", "Give either `student` or `team`."))
    data = query_dict({"tournament": EVERY_DEADLINE, "hours": body.hours, "reason": body.reason})
    if body.team is not None:
        data["team"] = str(team_keys(own, "team", [body.team])[0])
    student = None if body.student is None else person_of(own, "student", body.student)
    form = ExtraTimeForm(data, course=own, student=student)
    given = cleaned_data(form, {"tournament": "student" if student else "team"})
    holder = given["holder"]
    accommodations.grant(
        holder=holder, hours=given["hours"], reason=given["reason"], actor=request.user
    )
    return Status(201, holder.accommodations.get())


@router.delete(_PATH + "/{int:id}", auth=_INSTRUCTORS, response={204: None})
def revoke_accommodation(request: SignedInRequest, course: str, id: int) -> Status[None]:
    """Revoke extra time for every deadline. It remains in the tournaments that have started."""
    found = course_of(request).accommodations.filter(pk=id).first()
    if found is None:
        raise Http404("There is no such accommodation.")
    accommodations.revoke(accommodation=found, actor=request.user)
    return Status(204, None)
