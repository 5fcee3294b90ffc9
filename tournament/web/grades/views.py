"""Views for previewing and publishing the grades of a grading scheme."""

from __future__ import annotations

from statistics import median

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_POST, require_safe

from tournament.classroom.grades import selectors, services
from tournament.classroom.grades.models import Grading
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.flash_messages import flash_result

from .export_forms import UploadForm

PER_PAGE = 50


@require_safe
@requires(Resource.STAFF)
def detail(request: HttpRequest, pk: int) -> HttpResponse:
    """Show a preview of the grades that a grading scheme produces."""
    grading = _get_grading(pk)
    preview = selectors.preview_of(grading)
    values = [one.value for one in preview.grades]
    context = {
        "grading": grading,
        "preview": preview,
        "obstacle": selectors.publication_blocker(grading),
        "open_ends": selectors.unresolved_issues(grading),
        "ungraded": selectors.ungraded(grading, preview.grades),
        "spread": values
        and {"lowest": min(values), "median": median(values), "highest": max(values)},
        "page": Paginator(preview.grades, PER_PAGE).get_page(request.GET.get("page")),
        "form": UploadForm(),
    }
    return render(request, "grades/detail.html", context)


@require_POST
@requires(Resource.MANAGE)
def publish(request: SignedInRequest, pk: int) -> HttpResponse:
    grading, seen = _get_grading(pk), request.POST.get("seen", "")
    with flash_result(request):
        changed = services.publish(grading=grading, seen=seen, actor=request.user)
        messages.success(request, f"Grades published ({changed} new or changed).")
    return redirect(grading)


def _get_grading(pk: int) -> Grading:
    return get_object_or_404(Grading.objects.select_related("tournament"), pk=pk)
