"""Staff views for listing the people in a course and managing their roles, teams and accounts."""

from __future__ import annotations

from typing import NamedTuple

from django.conf import settings
from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.http import urlencode
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_POST, require_safe

from tournament.classroom import undelivered_mail
from tournament.classroom.courses import invitations, members
from tournament.classroom.courses.adding import add_account
from tournament.classroom.people.participation import last_teams
from tournament.classroom.privacy.deletion import delete_student
from tournament.classroom.teams import assignment
from tournament.core.plurals import counted
from tournament.domain.agents import enrolled_people as people_queries
from tournament.domain.agents.models import Team
from tournament.domain.courses import enrolment
from tournament.domain.courses.models import CourseRole, Enrolment, role_with_article
from tournament.domain.permissions import Resource, require
from tournament.results.exports.tables import CONTENT_TYPES, as_csv
from tournament.web.common.access import SignedInRequest, may, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result, validated_data
from tournament.web.common.learning_platform import platform_of
from tournament.web.common.return_page import redirect_back
from tournament.web.courses.person_forms import AddPersonForm, ChangeTeamForm, RoleForm

from .person import get_person

PER_PAGE = 50


class PersonRow(NamedTuple):
    person: Enrolment
    can_move: bool = False
    can_return: bool = False
    last_team: Team | None = None
    form: ChangeTeamForm | None = None


@require_safe
@requires(Resource.STAFF)
def index(request: HttpRequest) -> HttpResponse:
    course, search = course_of(request), request.GET.get("q", "").strip()[:100]
    show = next((one for one in people_queries.FILTERS if one == request.GET.get("show")), "")
    counts = {name: people_queries.people(course, name).count() for name in people_queries.FILTERS}
    pages = Paginator(people_queries.people(course, show, search), PER_PAGE)
    has_absent, sends_mail = counts["absent"] > 0, settings.HAS_MAIL_SERVER
    page, query = pages.get_page(request.GET.get("page")), urlencode({"q": search, "show": show})
    context = {
        "page": page,
        "people": _rows(request, list(page)),
        "back": f"{request.path}?{query}&page={page.number}",
        "words": search,
        "kept": [("show", show)] if show else [],
        "query": query,
        "filters": [
            {"url": f"?show={name}", "word": label, "current": name == show, "count": counts[name]}
            for name, (label, _) in people_queries.FILTERS.items()
            if counts[name] or name in ("", show)
        ],
        "absent": counts["absent"],
        "can_remind": has_absent and sends_mail and may(request, Resource.TEAMS),
        "offers_links": has_absent and not sends_mail and _hands_out_links(request),
        "undelivered": undelivered_mail.todo_items(course),
        "add": AddPersonForm(),
    }
    return render(request, "courses/people.html", context)


def _rows(request: HttpRequest, people: list[Enrolment]) -> list[PersonRow]:
    """Return a table row for each person.

    The form for changing teams lists every team, so only the person in `?change=ID` gets it.
    """
    course, may_manage, rows = course_of(request), may(request, Resource.MANAGE), []
    if course.archived_at or not may(request, Resource.TEAMS):
        return list(map(PersonRow, people))
    earlier = last_teams([one for one in people if not vars(one)["team_slug"]])
    has_left = any(one.has_left for one in people)
    merged = set(people_queries.merges(course).values_list("user", flat=True)) if has_left else ()
    for one in people:
        form = ChangeTeamForm.of(one) if request.GET.get("change") == str(one.pk) else None
        can_return = may_manage and one.has_left and one.user_id not in merged
        rows.append(PersonRow(one, not one.has_left, can_return, earlier.get(one.user_id), form))
    return rows


def _hands_out_links(request: HttpRequest) -> bool:
    """Return True if the user manages the course and no learning platform enrols its people."""
    return may(request, Resource.MANAGE) and platform_of(request) is None


@never_cache
@require_safe
@requires(Resource.MANAGE)
def invitation_links(request: HttpRequest) -> HttpResponse:
    """Send all invitation links as CSV. Assistants may not, as each link grants its role."""
    response = HttpResponse(
        as_csv(invitations.link_rows(course_of(request))), content_type=CONTENT_TYPES["csv"]
    )
    response["Content-Disposition"] = 'attachment; filename="invitation-links.csv"'
    return response


@require_POST
@requires(Resource.TEAMS)
def remind(request: HttpRequest, pk: int | None = None) -> HttpResponse:
    """Email an invitation to everyone on the roster who has not joined, or only to person `pk`."""
    with flash_result(request):
        sent = invitations.invite(course=course_of(request), people=None if pk is None else [pk])
        if sent:
            messages.success(request, f"Sending {counted(sent, 'invitation email')}.")
        else:
            messages.warning(
                request,
                "No emails were sent. The site skips people who have no email address or who were"
                " already emailed in the last 10 minutes.",
            )
    return redirect("agents:people")


@require_POST
@requires(Resource.TEAMS)
def change_team(request: SignedInRequest, pk: int) -> HttpResponse:
    """Move a student to the posted team. With `?add_back`, re-enrol one who has left."""
    found = get_person(request, pk)
    with flash_result(request):
        given = validated_data(ChangeTeamForm(request.POST, course=found.course_id))
        team = given["name"] or given["team"]
        place = f"in {team}" if team else "without a team"
        if "add_back" in request.GET:
            require(request.user, Resource.MANAGE, found.course)
            members.add_back(person=found, team=given["team"], by=request.user)
            text = f"{found} is back in the course, {place}, with their results and grades."
        else:
            assignment.move(course=found.course, user=found.user, to=team, by=request.user)
            text = (
                f"{found} is now {place}. Tournaments that have already started are not affected."
            )
        messages.success(request, text)
    return redirect_back(request, found.get_absolute_url())


@require_POST
@requires(Resource.MANAGE)
def add_person(request: SignedInRequest) -> HttpResponse:
    """Give any account on the site a role in this course."""
    with flash_result(request):
        given = validated_data(AddPersonForm({"role": CourseRole.STUDENT, **request.POST.dict()}))
        person = add_account(course=course_of(request), by=request.user, **given)
        messages.success(request, f"{person.user} is now {role_with_article(person.role)}.")
        if person.last_team:  # the page offers that team
            return redirect(person)
    return redirect("agents:people")


@require_POST
@requires(Resource.STAFF)
def change_role(request: SignedInRequest, pk: int) -> HttpResponse:
    """Change a person's role. Only instructors may, except that staff may step down to student."""
    found = get_person(request, pk)
    steps_down = found.user == request.user and request.POST.get("role") == CourseRole.STUDENT
    if not steps_down:
        require(request.user, Resource.MANAGE, found.course)
    with flash_result(
        request, f"{found} is back in the course." if found.has_left else "Role changed."
    ):
        given = validated_data(RoleForm(request.POST))
        enrolment.appoint(course=found.course, user=found.user, by=request.user, **given)
    return redirect("home" if steps_down else found)


@require_POST
@requires(Resource.MANAGE)
def remove(request: SignedInRequest, pk: int) -> HttpResponse:
    found = get_person(request, pk)
    with flash_result(request, f"{found} has been removed from the course."):
        members.remove(person=found, by=request.user)
    return redirect("home" if found.user == request.user else "agents:people")


@require_POST
@requires(Resource.OWN_COURSE)
def delete(request: SignedInRequest, pk: int) -> HttpResponse:
    with flash_result(request):
        messages.success(request, delete_student(person=get_person(request, pk), by=request.user))
    return redirect("agents:people")
