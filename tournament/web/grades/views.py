"""The page of a grading, which is the *Grades* tab if the grading has a tournament."""

from __future__ import annotations

from itertools import chain
from typing import Any

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.views.decorators.http import require_safe

from tournament.classroom.grades import calculated
from tournament.classroom.grades.calculation import source_tournaments
from tournament.classroom.grades.comparison.causes import cause_of
from tournament.classroom.grades.comparison.overview import Overview
from tournament.classroom.grades.grading_texts import description
from tournament.classroom.grades.models import Grading
from tournament.domain.permissions import Resource
from tournament.web.common.access import may, requires
from tournament.web.tournaments import frame

from .column_status import status_context

PER_PAGE = 20  # keeps the pages under 150 kB, of which shared styles and scripts take about 100


@require_safe
@requires(Resource.STAFF)
def detail(request: HttpRequest, pk: int) -> HttpResponse:
    """Show the grades as they would be released now. For a series, redirect to its season table."""
    grading = get_grading(pk)
    if grading.series:
        return redirect(f"{grading.series.season_url}?column={pk}")
    grading.loaded_sources = source_tournaments(grading)
    is_current, overview = calculated.catch_up(grading), Overview(grading)
    is_live = bool(grading.tournament and grading.tournament.is_live)
    context: dict[str, Any] = {"lines": description.describe(grading)}
    context["is_closed"] = grading.tournament and grading.tournament.state == "cancelled"
    # While a tournament is being played, its stored grades are always slightly behind.
    if is_current or (is_live and overview.people):
        context |= status_context(request, overview) | _table(overview, request.GET.get("page"))
    return render_grades_tab(request, grading, "grades/detail.html", **context)


def _table(overview: Overview, number: str | None) -> dict[str, Any]:
    """Return the context for page `number` of the grades. A one-part grade gets no breakdown."""
    page = Paginator(overview.groups, PER_PAGE).get_page(number)
    changes = {row.person.pk: row for row in overview.rows(list(chain(*page)))}
    grades = []
    for group in page:
        if (rows := [changes[pk] for pk in group if pk in changes]) and (new := rows[0].new):
            parts = new.explanation.summary
            shows_parts = len(parts) > 1 or (new.result_explanation and new.result)
            cause = cause_of(rows[0]) if rows[0].is_kept else ""
            grades.append((rows[0], rows, parts if shows_parts else [], cause))
    return {"page": page, "grades": grades, "has_parts": any(one[2] for one in grades)}


def get_grading(pk: int) -> Grading:
    return get_object_or_404(Grading.objects.select_related("tournament", "series"), pk=pk)


def render_grades_tab(
    request: HttpRequest, grading: Grading, template: str, **context: Any
) -> HttpResponse:
    """Render a template that extends `grades/tab.html`. `grading` may be unsaved.

    A series edits its marks under *Settings*. A run has no *Grades* tab, so its grading gets a
    separate page.
    """
    manages, tournament = may(request, Resource.MANAGE), grading.tournament
    source = tournament or grading.series
    context |= {"grading": grading, "graded": source}
    release_url = reverse("grades:publish", args=[grading.pk]) if grading.pk and manages else ""
    has_own_button = {"is_release_due": False} if "form" in context else {}
    has_no_tab = tournament and (tournament.night or not (tournament.started_at or manages))
    if source is None or has_no_tab:
        is_due = grading.has_unpublished_changes or not grading.published_at
        header = {"graded": None, "release_url": release_url, "is_release_due": is_due}
        return render(request, template, context | header | has_own_button)
    if tournament and len(switch := _switch(grading)) > 1:
        context["switch"] = switch
        if release_url and tournament.started_at:
            context["release_url"] = release_url
    tab = "grades" if tournament else "settings"
    return frame.render_tab(request, source, tab, template, **context | has_own_button)


def _switch(grading: Grading) -> list[dict[str, Any]]:
    return [
        {"url": one.get_absolute_url(), "word": one.name, "current": one == grading}
        for one in Grading.objects.filter(tournament=grading.tournament).only("name")
    ]
