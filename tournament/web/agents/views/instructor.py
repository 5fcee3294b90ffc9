"""Views for the instructor's team list and team export."""

from __future__ import annotations

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.utils.cache import patch_cache_control
from django.views.decorators.http import require_safe

from tournament.core.files.downloads import download
from tournament.domain.agents import selectors
from tournament.domain.agents.enrolled_people import NOT_CLOSED, people
from tournament.domain.permissions import Resource
from tournament.results.agent_status import failing_for_staff
from tournament.results.exports.tables import CONTENT_TYPES, write_course_people
from tournament.web.agents.forms import RandomTeamsForm
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of

PER_PAGE = 50


@requires(Resource.STAFF)
@require_safe
def teams(request: HttpRequest) -> HttpResponse:
    search = request.GET.get("q", "").strip()[:100]
    course = course_of(request)
    found = selectors.teams_matching(search, course)
    pages = Paginator(selectors.in_natural_order(found), PER_PAGE)
    page = pages.get_page(request.GET.get("page"))
    lines = selectors.team_rows(page)
    context = {
        "page": page,
        "lines": lines,
        "failing": failing_for_staff(course.pk, [line.latest.pk for line in lines if line.latest]),
        "words": search,
        "alone": people(course, "alone").filter(NOT_CLOSED).count(),
        "lot": RandomTeamsForm(
            initial={"roster_only": course.enrolments.filter(on_roster=True).exists()}
        ),
        "tab": "teams",
    }
    return render(request, "agents/instructor/teams.html", context)


@requires(Resource.STAFF)
@require_safe
def export_teams(request: HttpRequest, form: str) -> HttpResponseBase:
    """Send the course's list of people and their teams as a CSV or XLSX file."""
    response = download(
        request,
        lambda: write_course_people(form, course_of(request)),
        name=f"teams.{form}",
        kind=CONTENT_TYPES[form],
    )
    patch_cache_control(response, no_store=True)
    return response
