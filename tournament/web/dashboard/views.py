"""Views for the instructor's dashboard."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.core.paginator import Page, Paginator
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.http import urlencode
from django.views.decorators.http import require_POST, require_safe

from tournament.classroom.courses.checklist import checklist, is_being_set_up
from tournament.core.background import work_queue
from tournament.core.background.backlog import unfinished
from tournament.core.plurals import counted
from tournament.domain.agents.selectors import failed_checks, teams_matching
from tournament.domain.courses.models import Course
from tournament.domain.permissions import Resource
from tournament.pipeline.submissions import checks
from tournament.web.agents.forms import RandomTeamsForm
from tournament.web.common.access import may, requires
from tournament.web.common.agenda import Agenda, first_step
from tournament.web.common.current_course import course_of
from tournament.web.courses.forms import NameAndAccessForm
from tournament.web.extensions.rows import rows_of_course
from tournament.web.stalls.report import course_stalls

from . import confirmations, rows
from .checklist_card import ChecklistCard
from .filters import ALL, ALONE, EXTENDED, FILTERS
from .list_card import ListCard
from .next_step import idle_step
from .progress import CourseProgress, TeamStatus, course_progress

PER_PAGE = 12
MAX_FAILED_CHECKS = 20


@requires(Resource.STAFF)
@require_safe
def dashboard(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    progress = course_progress(course)
    alone, absent = rows.count_people(course)
    agenda = Agenda(request) if may(request, Resource.MANAGE) else None
    context = {
        "progress": progress,
        "absent": absent,
        "tab": "overview",
        "steps": None,
        **_list_context(request, progress, alone),
        **_attention_context(request, agenda),
    }
    is_free = agenda and not context["step"]
    suggestion = idle_step(request, agenda, progress, alone) if agenda and is_free else None
    context["idle_step"] = suggestion
    context["is_idle"] = agenda and is_free and not suggestion and agenda.is_idle
    has_tournament = progress.upcoming or progress.last
    if agenda and not (has_tournament or agenda.unsettled) and is_being_set_up(course):
        steps = checklist(course)
        initial = {"name": course.name, "access": steps.access, "time_zone": course.time_zone}
        context |= {
            "steps": steps,
            "step": None,
            "checklist_card": ChecklistCard(steps),
            "form": NameAndAccessForm(initial=initial),
        }
    return render(request, "dashboard/dashboard.html", context)


def _list_context(request: HttpRequest, progress: CourseProgress, alone: int) -> dict[str, Any]:
    course, number = course_of(request), request.GET.get("page")
    shown = FILTERS.get(request.GET.get("show", ""), FILTERS[ALL])
    search = request.GET.get("q", "").strip()[:100]
    counts = {key: len(progress.teams_in(key)) for key in FILTERS} | {ALONE: alone}
    context: dict[str, Any] = {
        "shown": shown,
        "counts": counts,
        "extra_time": None,
        "filters": [
            (FILTERS[key], count)
            for key, count in counts.items()
            if count or key in (ALL, shown.key)
        ],
        "query": urlencode({"show": shown.key, "q": search}),
    }
    page: Page[Any]
    if shown.key == ALONE:
        page = Paginator(rows.students_without_team(course, search), PER_PAGE).get_page(number)
        has_roster = course.enrolments.filter(on_roster=True).exists()
        context["lot"] = RandomTeamsForm(initial={"roster_only": has_roster})
    else:
        page = Paginator(_teams(course, progress, shown.key, search), PER_PAGE).get_page(number)
        context["team_rows"] = rows.team_rows(course, list(page))
    may_manage = may(request, Resource.MANAGE)
    if shown.key == EXTENDED and may_manage:
        given = Paginator(rows_of_course(course), PER_PAGE)
        context["extra_time"] = given.get_page(request.GET.get("extra"))
    card = ListCard(
        shown, search, page, may_change_teams=may(request, Resource.TEAMS), may_manage=may_manage
    )
    return context | {"page": page, "list_card": card}


def _teams(course: Course, progress: CourseProgress, key: str, search: str) -> list[TeamStatus]:
    """Return the teams in list `key` that match `search`. A search of `ALL` adds inactive ones."""
    teams = progress.teams_in(key)
    if not search:
        return teams
    found = set(teams_matching(search, course).values_list("pk", flat=True))
    return [one for one in (progress.teams if key == ALL else teams) if one.pk in found]


def _attention_context(request: HttpRequest, agenda: Agenda | None) -> dict[str, Any]:
    course, queues = course_of(request), unfinished()
    failing = [one for one in queues if one.failed and not one.is_email]
    has_failed_checks = any(one.kind == checks.KIND for one in failing)
    needs = agenda.todo_items(queues) if agenda else course_stalls(course, queues)
    if may(request, Resource.CREATE_COURSE):  # instructors, even if the course is archived
        needs = [*confirmations.todo_items(course), *needs]
    step = first_step(needs)
    return {
        "needs": sorted(needs, key=lambda one: one is not step),
        "step": step,
        "backlogs": failing,
        "failed": failed_checks(course)[:MAX_FAILED_CHECKS] if has_failed_checks else [],
    }


@requires(Resource.MANAGE)
@require_POST
def retry_failed_work(request: HttpRequest) -> HttpResponse:
    """Requeue all failed background tasks of the kind named in the POST data."""
    kind = request.POST.get("kind", "")
    if kind not in {known.name for known in work_queue.kinds()}:
        raise Http404("Unknown kind of background task.")
    count = work_queue.retry_all(kind)
    messages.success(request, f"{counted(count, 'background task')} requeued.")
    return redirect("agents:instructor")
