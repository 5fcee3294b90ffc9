"""The *Grades* tab of a tournament, which is also the page of a column without a tournament."""

from __future__ import annotations

from typing import Any

from django.core.paginator import Paginator
from django.db.models import Q, prefetch_related_objects
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.urls import reverse
from django.views.decorators.http import require_safe

from tournament.classroom.grades import calculated, description, selectors
from tournament.classroom.grades.calculation import source_tournaments
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.overview import Overview
from tournament.domain.permissions import Resource
from tournament.web.common.access import may, requires
from tournament.web.common.learning_platform import sent_grades
from tournament.web.tournaments import frame

PER_PAGE = 20  # keeps the pages under 150 kB, of which shared styles and scripts take about 100
MAX_NAMED = 30


@require_safe
@requires(Resource.STAFF)
def detail(request: HttpRequest, pk: int) -> HttpResponse:
    """Show the grades that a release would give now."""
    grading = get_grading(pk)
    grading.loaded_sources = source_tournaments(grading)
    is_current, overview = calculated.catch_up(grading), Overview(grading)
    is_live = bool(grading.tournament and grading.tournament.is_live)
    context: dict[str, Any] = {"lines": description.describe(grading), "is_live": is_live}
    context["sent"] = sent_grades(request).get(grading.pk)
    # While a tournament is being played, its stored grades are always slightly behind.
    if is_current or (is_live and overview.people):
        context |= _table(overview, request.GET.get("page"))
    return render_grades_tab(request, grading, "grades/detail.html", **context)


def _table(overview: Overview, number: str | None) -> dict[str, Any]:
    grading, page = overview.grading, Paginator(overview.people, PER_PAGE).get_page(number)
    rows, ungraded = overview.rows(list(page)), overview.ungraded()
    if grading.series_id:  # each row links to the matches of a run
        entries = [row.new.entry for row in rows if row.new and row.new.entry]
        prefetch_related_objects(entries, "tournament")
    named = grading.course.enrolments.filter(pk__in=ungraded[:MAX_NAMED]).select_related("user")
    return {
        "overview": overview,
        "page": page,
        "grades": [(row, row.new.explanation.summary) for row in rows if row.new],
        "ungraded": len(ungraded) if rows or grading.is_manual else 0,
        "named": named,
        "causes": selectors.causes_of_changes(grading),
        "hidden_runs": selectors.hidden_runs_note(grading),
        "is_provisional": any(row.new.is_provisional for row in rows if row.new),
    }


def get_grading(pk: int) -> Grading:
    return get_object_or_404(Grading.objects.select_related("tournament", "series"), pk=pk)


def render_grades_tab(
    request: HttpRequest, grading: Grading, template: str, **context: Any
) -> HttpResponse:
    """Render a template that extends `grades/tab.html`. `grading` may be unsaved."""
    manages, tournament = may(request, Resource.MANAGE), grading.tournament
    source = tournament or grading.series
    context |= {"grading": grading, "graded": source}
    release_url = reverse("grades:publish", args=[grading.pk]) if grading.pk and manages else ""
    has_own_button = {"is_release_due": False} if "form" in context else {}
    if source is None or (tournament and not (tournament.started_at or manages)):
        is_due = grading.has_unpublished_changes or not grading.published_at
        header = {"graded": None, "release_url": release_url, "is_release_due": is_due}
        return render(request, template, context | header | has_own_button)
    if len(switch := _switch(grading)) > 1:
        context["switch"] = switch
        if release_url and (grading.series or (tournament and tournament.started_at)):
            context["release_url"] = release_url
    return frame.render_tab(request, source, "grades", template, **context | has_own_button)


def _switch(grading: Grading) -> list[dict[str, Any]]:
    """Return links to the gradings of the same tournament, including those of all its runs."""
    series = grading.tournament.series_id if grading.tournament else grading.series_id
    related = Q(series=series) | Q(tournament__series=series)
    found = Grading.objects.filter(related if series else Q(tournament=grading.tournament))
    return [
        {"url": one.get_absolute_url(), "word": one.name, "current": one == grading}
        for one in found.only("name")
    ]
