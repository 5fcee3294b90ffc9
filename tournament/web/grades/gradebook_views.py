"""Views for the gradebook and for the gradings' weights."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_safe

from tournament.classroom.grades import calculated
from tournament.classroom.grades.gradebook import listing, weights
from tournament.classroom.grades.gradebook.cells import Columns
from tournament.classroom.grades.gradebook.table import load_rows
from tournament.classroom.lti.notifications import todo_items
from tournament.classroom.lti.status import Progress, is_sent_in_total
from tournament.core.errors import Refusal
from tournament.domain.courses.models import GradesSent
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, may, requires
from tournament.web.common.agenda import Agenda, first_step
from tournament.web.common.current_course import course_of
from tournament.web.common.learning_platform import platform_of, sent_grades

from . import gradebook_display as display
from .gradebook_chart import chart_of
from .gradebook_columns import Column, ColumnLinks, TotalColumn
from .weights_form import WeightsForm

MIN_ROWS, MAX_ROWS = 10, 50
CELLS_PER_PAGE = 250  # limits the size of the page in a course with many columns


@require_safe
@requires(Resource.STAFF)
def index(request: HttpRequest) -> HttpResponse:
    return _gradebook(request)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit_weights(request: SignedInRequest) -> HttpResponse:
    url = reverse("grades:gradebook")
    if request.method != "POST":  # after a refusal, the page's own links lead here
        return redirect(f"{url}?{request.GET.urlencode()}" if request.GET else f"{url}#columns")
    course, seen = course_of(request), request.POST.get("seen", "")
    form = WeightsForm(request.POST, list(course.gradings.all()))
    if not form.is_valid():  # keep the old digest, because `save` has not checked it yet
        return _gradebook(request, form, seen)
    try:
        weights.save(course=course, weights=form.weights(), seen=seen, actor=request.user)
    except Refusal as refusal:
        form.add_error(None, str(refusal))
        return _gradebook(request, form)
    messages.success(request, "Weights saved.")
    return redirect(url)


def _gradebook(
    request: HttpRequest, refused: WeightsForm | None = None, seen: str | None = None
) -> HttpResponse:
    course = course_of(request)
    columns = Columns.of(course)
    if not (gradings := columns.gradings):
        empty = dict.fromkeys(("columns", "is_editable", "step"))
        return render(request, "grades/gradebook.html", empty)
    everyone = people = listing.find_students(course)
    summary = listing.summary_of(columns, everyone)
    book = summary.book
    options = display.Options.of(request.GET, book)
    has_left = options.show == display.LEFT
    if options.q or has_left:
        people = listing.find_students(course, has_left=has_left, search=options.q)
    if options.show == display.MISSING:
        people = listing.with_missing_grades(people, book)
    if options.sort_key != listing.NAME:
        values = summary.values(options.sort_key)
        people = listing.sort(people, values, descending=options.is_descending)
    elif options.is_descending:
        people = people[::-1]
    per_page = max(MIN_ROWS, min(MAX_ROWS, CELLS_PER_PAGE // len(gradings)))
    page = Paginator(people, per_page).get_page(request.GET.get("page"))
    missing = listing.with_missing_grades(everyone, book)
    sent = sent_grades(request, book=book)
    sends_columns = course.grades_sent == GradesSent.COLUMNS
    headings = _columns(request, summary, options, sent, refused)
    total = TotalColumn(book, options.heading(listing.TOTAL)) if book.weight_sum else None
    rows = load_rows(columns, book, list(page), has_left=has_left)
    context = {
        "options": options,
        "filters": options.filters(everyone=len(everyone), missing=len(missing)),
        "name_heading": options.heading(listing.NAME),
        "total": total,
        "can_send_total": bool(total and platform_of(request) and not sends_columns),
        **_next_step(request, sent),
        "columns": headings,
        "has_unreleased": any(one.needs_release for one in headings),
        "sent": sent.get(None),
        "rows": rows,
        "is_editable": bool(rows) and may(request, Resource.OVERRIDES),
        "rows_html": display.rows(book, rows),
        "refused": refused,
        "seen": weights.digest(gradings) if seen is None else seen,
        "page": page,
        "query": options.query(),
        "chart": chart_of(summary, options.chart, everyone),
    }
    return render(request, "grades/gradebook.html", context, status=422 if refused else 200)


def _next_step(request: HttpRequest, sent: dict[int | None, Progress]) -> dict[str, Any]:
    if not may(request, Resource.MANAGE):
        return {"step": None, "is_export_due": False, "unsent": ()}
    agenda = Agenda(request)
    unsent = todo_items(course_of(request), agenda.gradings, sent) if platform_of(request) else []
    unsent = [*agenda.missing_weights, *unsent]
    step = first_step([*agenda.decisions(), *agenda.releases, *unsent, *agenda.missing_grades])
    return {"step": step, "is_export_due": not step and agenda.is_export_due, "unsent": unsent}


def _columns(
    request: HttpRequest,
    summary: listing.Summary,
    options: display.Options,
    sent: dict[int | None, Progress],
    refused: WeightsForm | None,
) -> list[Column]:
    course, gradings = course_of(request), summary.book.gradings
    pending = calculated.pending_gradings(course.pk)
    links = ColumnLinks(
        may_manage=may(request, Resource.MANAGE),
        platform=str(platform_of(request) or ""),
        in_total=[one for one in gradings if one.weight and is_sent_in_total(course, one, sent)],
    )
    return [
        Column(
            grading,
            summary.book,
            summary.cells(grading).values(),
            options.heading(str(grading.pk)),
            links,
            is_recalculating=grading.pk in pending and not grading.is_manual,
            sent=sent.get(grading.pk),
            refused_field=refused[f"weight_{grading.pk}"] if refused else None,
        )
        for grading in summary.book.gradings
    ]
