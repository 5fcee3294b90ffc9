"""Endpoints for the people in a course, with their roles and teams."""

from __future__ import annotations

from typing import Any, Literal

from django.http import Http404, HttpRequest
from ninja import Field, Query, Router, Schema, Status

from tournament.classroom.courses import members
from tournament.classroom.courses.adding import add_account
from tournament.classroom.teams import assignment
from tournament.domain.agents import enrolled_people
from tournament.domain.courses import enrolment
from tournament.domain.courses.models import CourseRole, Enrolment
from tournament.domain.permissions import Resource
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import cleaned_data, invalid
from tournament.web.api.form_input import Slug, StrictBody, Text, team_keys
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import TeamReference
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.courses.person_forms import AddPersonForm, ChangeTeamForm

router = Router(tags=["People"])
_INSTRUCTORS = BearerToken(Resource.MANAGE)
_RoleName = Literal["student", "assistant", "instructor", "owner"]


class Person(Schema):
    """A student or a staff member of one course."""

    id: int = Field(description="Identifies the person within the course.")
    full_name: str
    username: str | None = Field(description="Null until a person on the roster has registered.")
    email: str
    login: str = Field(description="The login from the roster, or empty.")
    number: str = Field(description="The student number from the roster, or empty.")
    role: CourseRole
    team: TeamReference | None
    has_left: bool


class PeopleQuery(PageQuery):
    search: str = Field(
        "", max_length=100, description="Part of a name, an email address, a login or a number."
    )
    has_left: bool = Field(False, description="List the people who have left the course instead.")


class NewPerson(StrictBody):
    account: Text = Field(description="The username or email address of an account on the site.")
    role: _RoleName = "student"


class NewRole(StrictBody):
    role: _RoleName


class TeamChange(StrictBody):
    team: Slug | None = Field(description="A team's slug, or null for no team or a new one.")
    new_team: str = Field("", description="The name of a team to create for the person.")


@router.get(
    "/courses/{slug:course}/people", auth=BearerToken(Resource.STAFF), response=Page[Person]
)
def list_people(request: HttpRequest, course: str, query: Query[PeopleQuery]) -> dict[str, Any]:
    """List a course's staff and then its students, by name."""
    show = "left" if query.has_left else ""
    found = enrolled_people.people(course_of(request), show, query.search.strip())
    return paginate(request, query, found, lambda page: map(_describe, page))


@router.post("/courses/{slug:course}/people", auth=_INSTRUCTORS, response={201: Person})
def add_person(request: SignedInRequest, course: str, body: NewPerson) -> Status[dict[str, Any]]:
    """Add an existing account to a course. For people without an account, import a roster."""
    form = AddPersonForm({"name": body.account, "role": body.role})
    given = cleaned_data(form, {"name": "account"})
    person = add_account(course=course_of(request), by=request.user, **given)
    return Status(201, _describe(_person(request, person.pk)))


@router.put("/people/{int:id}/role", auth=_INSTRUCTORS, response=Person)
def change_role(request: SignedInRequest, id: int, body: NewRole) -> dict[str, Any]:
    """Change a person's role. Only an owner can add or remove owners."""
    person = _person(request, id)
    enrolment.appoint(course=course_of(request), user=person.user, role=body.role, by=request.user)
    return _describe(_person(request, id))


@router.put("/people/{int:id}/team", auth=BearerToken(Resource.TEAMS), response=Person)
def change_team(request: SignedInRequest, id: int, body: TeamChange) -> dict[str, Any]:
    """Move a person to another team. Tournaments that have started are not affected."""
    course, person = course_of(request), _person(request, id)
    if body.team is not None and body.new_team:
        raise invalid(("new_team", "To create a team, set `team` to null."))
    team = None if body.team is None else team_keys(course, "team", [body.team])[0]
    form = ChangeTeamForm({"team": team, "name": body.new_team}, course=course.pk)
    to = cleaned_data(form, {"name": "new_team"})
    assignment.move(course=course, user=person.user, to=to["name"] or to["team"], by=request.user)
    return _describe(_person(request, id))


@router.delete("/people/{int:id}", auth=_INSTRUCTORS, response={204: None})
def remove_person(request: SignedInRequest, id: int) -> Status[None]:
    """Remove a person from the course and from their team. Their results and grades are kept."""
    members.remove(person=_person(request, id), by=request.user)
    return Status(204, None)


def _person(request: HttpRequest, key: int) -> Enrolment:
    for show in ("", "left"):
        if found := enrolled_people.people(course_of(request), show).filter(pk=key).first():
            return found
    raise Http404("There is no such person.")


def _describe(person: Enrolment) -> dict[str, Any]:
    slug, name = vars(person)["team_slug"], vars(person)["team_name"]
    return {
        "id": person.pk,
        "full_name": str(person),
        "username": None if person.user.is_placeholder else person.user.username,
        "email": person.address,
        "login": person.login,
        "number": person.number,
        "role": person.role,
        "team": {"slug": slug, "name": name} if slug else None,
        "has_left": person.has_left,
    }
