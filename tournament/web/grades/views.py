"""Views for previewing and publishing the grades of a grading scheme."""

from __future__ import annotations

from statistics import median
from typing import Any

from django.core.paginator import Paginator
from django.db.models import prefetch_related_objects
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.views.decorators.http import require_safe

from tournament.classroom.grades import description, selectors
from tournament.classroom.grades.models import Grading
from tournament.domain.permissions import Resource
from tournament.web.common.access import requires

from .export_forms import UploadForm

PER_PAGE = 25  # keeps the pages under 150 kB, of which shared styles and scripts take about 100


@require_safe
@requires(Resource.STAFF)
def detail(request: HttpRequest, pk: int) -> HttpResponse:
    """Show a preview of the grades that a grading scheme produces."""
    grading = get_grading(pk)
    context = _preview_context(grading)
    preview = context["preview"]
    values = [one.value for one in preview.grades]
    todo = selectors.todo_items(grading.course)
    graded = [row for row in preview.rows if row.new]
    page = Paginator(graded, PER_PAGE).get_page(request.GET.get("page"))
    if grading.series_id:  # each row links to the matches of a run
        prefetch_related_objects([row.new.entry for row in page if row.new.entry], "tournament")
    context |= {
        "lead": f"Grades for {grading.source_name}" if grading.source_name else "No tournament yet",
        "is_on_todo_list": any(item.url == grading.get_absolute_url() for item in todo),
        "lines": description.describe(grading),
        "ungraded": selectors.ungraded(grading, preview.grades),
        "spread": values
        and {"lowest": min(values), "median": median(values), "highest": max(values)},
        "hidden_runs": selectors.hidden_runs_note(grading),
        "page": page,
        "form": UploadForm(),
    }
    return render(request, "grades/detail.html", context)


def get_grading(pk: int) -> Grading:
    return get_object_or_404(Grading.objects.select_related("tournament", "series"), pk=pk)


def _preview_context(grading: Grading) -> dict[str, Any]:
    return {
        "grading": grading,
        "preview": selectors.preview_of(grading),
        "obstacle": selectors.publication_blocker(grading),
        "issues": selectors.team_issues(grading),
    }
