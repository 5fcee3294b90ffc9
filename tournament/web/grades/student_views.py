"""View of a student's own grades."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from tournament.classroom.grades.gradebook.student import report_for
from tournament.domain.agents.selectors import team_of
from tournament.domain.permissions import Resource
from tournament.web.agents.team_header import team_header
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of

from .my_grades_cards import GradeCard, TotalCard


@require_safe
@requires(Resource.ACCOUNT)
def own_grades(request: SignedInRequest) -> HttpResponse:
    course = course_of(request)
    team = team_of(request.user, course)
    report = report_for(request.user.pk, course)
    context = {
        "report": report,
        "total_card": TotalCard(report),
        "grade_cards": [GradeCard(one, has_total=report.total is not None) for one in report.items],
        "header": team and team_header(team),
    }
    return render(request, "grades/my_grades.html", context)
