"""Views for the instructor's course overview, the team list and the team export."""

from __future__ import annotations

import re

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import Count, Q
from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import redirect, render
from django.template.defaultfilters import pluralize
from django.utils.cache import patch_cache_control
from django.views.decorators.http import require_POST, require_safe

from tournament.core.background import work
from tournament.core.background.backlog import backlogs
from tournament.core.files.downloads import download
from tournament.domain.agents import selectors
from tournament.domain.agents.enrolled_people import NOT_CLOSED, people
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource
from tournament.results.agent_status import failing_ids
from tournament.results.exports.tables import CONTENT_TYPES, write_course_people
from tournament.web.agents.forms import RandomTeamsForm
from tournament.web.common.access import may, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.todo import todo_items
from tournament.web.stalls import report

PER_PAGE = 50


@requires(Resource.STAFF)
@require_safe
def overview(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    ready = list(selectors.ready_agents(course))
    absent = Count("pk", filter=Q(user__is_placeholder=True))
    context = {
        **people(course).filter(NOT_CLOSED).aggregate(people=Count("pk"), absent=absent),
        "teams": course.teams.filter(is_baseline=False).count(),
        "ready": len(ready),
        "failing": _crashing_label(len(failing_ids(ready))),
        "checks": selectors.check_counts(),
        "needs": todo_items(course)
        if may(request, Resource.MANAGE)
        else report.course_stalls(course),
        "backlogs": [one for one in backlogs() if one.failed and not one.is_email],
        "failed": selectors.failed_checks(course)[:20],
        "tab": "overview",
    }
    return render(request, "agents/instructor/overview.html", context)


def _crashing_label(number: int) -> str:
    """Return a label such as "3 crashing", or "" if `number` is 0."""
    return f"{number} crashing" if number else ""


@requires(Resource.MANAGE)
@require_POST
def retry_failed_work(request: HttpRequest) -> HttpResponse:
    """Requeue all failed background tasks of the kind named in the POST data."""
    kind = request.POST.get("kind", "")
    if kind not in {known.name for known in work.kinds()}:
        raise Http404("Unknown kind of background task.")
    count = work.retry_all(kind)
    messages.success(request, f"{count} background task{pluralize(count)} requeued.")
    return redirect("agents:instructor")


@requires(Resource.STAFF)
@require_safe
def teams(request: HttpRequest) -> HttpResponse:
    search = request.GET.get("q", "").strip()[:100]
    course = course_of(request)
    pages = Paginator(
        sorted(selectors.teams_matching(search, course), key=_natural_sort_key), PER_PAGE
    )
    page = pages.get_page(request.GET.get("page"))
    lines = selectors.team_rows(page)
    context = {
        "page": page,
        "lines": lines,
        "failing": failing_ids(line.latest for line in lines if line.latest),
        "words": search,
        "alone": people(course, "alone").filter(NOT_CLOSED).count(),
        "lot": RandomTeamsForm(
            initial={"roster_only": course.enrolments.filter(on_roster=True).exists()}
        ),
        "tab": "teams",
    }
    return render(request, "agents/instructor/teams.html", context)


def _natural_sort_key(team: Team) -> str:
    """Return a sort key that orders the numbers in team names by value, so Team 2
    precedes Team 10.
    """
    return re.sub(r"\d+", lambda number: number[0].zfill(9), team.name_key)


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
