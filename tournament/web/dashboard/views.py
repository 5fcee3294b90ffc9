"""Views for the instructor's dashboard."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_POST, require_safe

from tournament.core.background import work
from tournament.core.background.backlog import unfinished
from tournament.core.plurals import counted
from tournament.domain.agents.selectors import failed_checks
from tournament.domain.permissions import Resource
from tournament.pipeline.submissions import checks
from tournament.web.common.access import may, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.todo import todo_items
from tournament.web.stalls.report import course_stalls

from . import rows
from .filters import ALL, ALONE, CHECKING, FILTERS
from .progress import course_progress

PER_PAGE = 15
MAX_FAILED_CHECKS = 20


@requires(Resource.STAFF)
@require_safe
def dashboard(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    shown = FILTERS.get(request.GET.get("show", ""), FILTERS[ALL])
    progress = course_progress(course)
    alone, absent = rows.count_people(course)
    counts = {key: len(progress.teams_in(key)) for key in FILTERS} | {ALONE: alone}
    context = {
        "progress": progress,
        "shown": shown,
        "tiles": [
            (one, counts[key])
            for key, one in FILTERS.items()
            if key != CHECKING or counts[key] or one is shown
        ],
        "absent": absent,
        "tab": "overview",
        **_attention_context(request),
    }
    number = request.GET.get("page")
    if shown.key == ALONE:
        context["page"] = Paginator(rows.students_without_team(course), PER_PAGE).get_page(number)
    else:
        page = Paginator(progress.teams_in(shown.key), PER_PAGE).get_page(number)
        context |= {"page": page, "rows": rows.team_rows(course, list(page))}
    return render(request, "dashboard/dashboard.html", context)


def _attention_context(request: HttpRequest) -> dict[str, Any]:
    course, queues = course_of(request), unfinished()
    failing = [one for one in queues if one.failed and not one.is_email]
    has_failed_checks = any(one.kind == checks.KIND for one in failing)
    collect = todo_items if may(request, Resource.MANAGE) else course_stalls
    return {
        "needs": collect(course, queues),
        "backlogs": failing,
        "failed": failed_checks(course)[:MAX_FAILED_CHECKS] if has_failed_checks else [],
    }


@requires(Resource.MANAGE)
@require_POST
def retry_failed_work(request: HttpRequest) -> HttpResponse:
    """Requeue all failed background tasks of the kind named in the POST data."""
    kind = request.POST.get("kind", "")
    if kind not in {known.name for known in work.kinds()}:
        raise Http404("Unknown kind of background task.")
    count = work.retry_all(kind)
    messages.success(request, f"{counted(count, 'background task')} requeued.")
    return redirect("agents:instructor")
