"""The page on which staff see and correct everything about one person."""

from __future__ import annotations

from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.views.decorators.http import require_safe

from tournament.classroom.people.participation import played, stretches
from tournament.core.database import folding
from tournament.domain.agents import enrolled_people
from tournament.domain.courses.models import CourseRole, Enrolment
from tournament.domain.permissions import Resource
from tournament.web.common.access import may, requires
from tournament.web.common.current_course import course_of
from tournament.web.courses.person_forms import (
    ChangeTeamForm,
    ParticipationForm,
    RoleForm,
    team_options,
)
from tournament.web.extensions.sections import student_section
from tournament.web.grades.gradebook_display import student_grades

MAX_CANDIDATES = 20


@require_safe
@requires(Resource.STAFF)
def show(request: HttpRequest, pk: int) -> HttpResponse:
    person = get_person(request, pk)
    team, teams = enrolled_people.team_of(person), team_options(person.course_id)
    context: dict[str, Any] = {
        "person": person,
        "team": team,
        "merged_into": enrolled_people.merged_into(person),
        "merges": enrolled_people.merges(person.course_id).filter(person=person),
        "move": ChangeTeamForm(
            course=person.course_id, teams=teams, initial={"team": team and team.pk}
        ),
        "role": RoleForm(initial={"role": person.role}),
    }
    is_student, tournaments = person.role == CourseRole.STUDENT, played(person)
    if is_student or any(one.team_slug for one in tournaments):
        context["stretches"] = stretches(tournaments)
        context["participation"] = ParticipationForm(tournaments=tournaments, teams=teams)
    if is_student:
        context |= student_grades(person)
    if is_student and may(request, Resource.MANAGE):
        context["duplicates"] = _duplicates(person, request.GET.get("q"))
        context |= student_section(person)
    return render(request, "courses/person.html", context)


def get_person(request: HttpRequest, pk: int) -> Enrolment:
    return get_object_or_404(course_of(request).enrolments.select_related("user", "mail"), pk=pk)


def _duplicates(person: Enrolment, search: str | None) -> dict[str, Any]:
    """Return the search for the person's other account. It runs only if `search` is given."""
    if search is None:
        return {"words": person.last_name or person.user.last_name}
    search = search.strip()[:100]
    course = person.course_id
    everyone = enrolled_people.people(course) | enrolled_people.people(course, "left")
    others = everyone.filter(role=CourseRole.STUDENT).exclude(pk=person.pk)
    if search:
        others = others.filter(pk__in=folding.search(others, enrolled_people.SEARCH_FIELDS, search))
    found = list(others[: MAX_CANDIDATES + 1])
    return {
        "words": search,
        "was_searched": True,
        "found": found[:MAX_CANDIDATES],
        "has_more": len(found) > MAX_CANDIDATES,
    }
