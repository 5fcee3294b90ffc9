"""The page on which staff see and correct everything about one person."""

from __future__ import annotations

from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.views.decorators.http import require_safe

from tournament.classroom.lti.sections import Placement
from tournament.classroom.people.participation import last_teams, played, stretches
from tournament.domain.agents import enrolled_people
from tournament.domain.courses.models import CourseRole, Enrolment
from tournament.domain.permissions import Resource
from tournament.web.common.access import may, requires
from tournament.web.common.current_course import course_of
from tournament.web.courses.duplicate_search import search_duplicates
from tournament.web.courses.participation_rows import participation_rows
from tournament.web.courses.person_controls import PersonControls
from tournament.web.courses.person_forms import (
    ChangeTeamForm,
    ParticipationForm,
    RoleForm,
    team_options,
)
from tournament.web.extensions.sections import student_section
from tournament.web.grades.student_grades_card import student_grades


@require_safe
@requires(Resource.STAFF)
def show(request: HttpRequest, pk: int) -> HttpResponse:
    person = get_person(request, pk)
    team, teams = enrolled_people.team_of(person), team_options(person.course_id)
    merged_into = enrolled_people.merged_into(person)
    controls = PersonControls(
        person,
        is_merged=merged_into is not None,
        is_self=person.user_id == request.user.pk,
        may_change_teams=may(request, Resource.TEAMS),
        may_manage=may(request, Resource.MANAGE),
        is_owner=may(request, Resource.OWN_COURSE),
    )
    context: dict[str, Any] = {
        "person": person,
        "team": team,
        "controls": controls,
        "merged_into": merged_into,
        "last_team": None if team else last_teams([person]).get(person.user_id),
        "merges": enrolled_people.merges(person.course_id).filter(person=person),
        "move": ChangeTeamForm(
            course=person.course_id, teams=teams, initial={"team": team and team.pk}
        ),
        "sections": Placement(person.course_id).sections_of(person.lti_id) if person.lti_id else [],
        "role": RoleForm(initial={"role": person.role}),
        # Not everyone has the following sections.
        **dict.fromkeys(("stretches", "student_grades", "extra_time_form")),
    }
    is_student, tournaments = person.role == CourseRole.STUDENT, played(person)
    if is_student or any(one.team_slug for one in tournaments):
        context["stretches"] = participation_rows(stretches(tournaments))
        context["participation"] = ParticipationForm(tournaments=tournaments, teams=teams)
    if is_student:
        context["student_grades"] = student_grades(person)
    if controls.can_merge:
        context["duplicates"] = search_duplicates(person, request.GET.get("q"))
    if is_student and controls.may_manage:
        context |= student_section(person)
    return render(request, "courses/person.html", context)


def get_person(request: HttpRequest, pk: int) -> Enrolment:
    return get_object_or_404(course_of(request).enrolments.select_related("user", "mail"), pk=pk)
