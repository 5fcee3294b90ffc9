"""Views for the gradebook and for the weights of its columns."""

from __future__ import annotations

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
from tournament.core.errors import Refusal
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.learning_platform import sent_grades

from . import gradebook_display as display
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
    if not (schemes := columns.schemes):
        return render(request, "grades/gradebook.html")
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
    per_page = max(MIN_ROWS, min(MAX_ROWS, CELLS_PER_PAGE // len(schemes)))
    page = Paginator(people, per_page).get_page(request.GET.get("page"))
    missing = listing.with_missing_grades(everyone, book)
    headings = display.columns(summary, options, calculated.pending_schemes(course.pk))
    for column in headings if refused else ():
        column["field"] = refused and refused[f"weight_{column['key']}"]
    sent = sent_grades(request)
    for column, scheme in zip(headings, schemes, strict=True):
        column |= {"sent": sent.get(scheme.pk), "is_released": bool(scheme.published_at)}
    rows = load_rows(columns, book, list(page), has_left=has_left)
    context = {
        "book": book,
        "options": options,
        "filters": options.filters(everyone=len(everyone), missing=len(missing)),
        "name_heading": options.heading(listing.NAME),
        "total_heading": options.heading(listing.TOTAL),
        "columns": headings,
        "needs_release": any(column["needs_release"] for column in headings),
        "sent": sent.get(None),
        "rows": rows,
        "rows_html": display.rows(book, rows),
        "refused": refused,
        "seen": weights.digest(schemes) if seen is None else seen,
        "page": page,
        "query": options.query(),
        "chart": display.chart(summary, options, everyone),
    }
    return render(request, "grades/gradebook.html", context, status=422 if refused else 200)
