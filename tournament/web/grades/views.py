"""Views for grading schemes, for publishing and exporting grades, and for a student's
own grades.
"""

from __future__ import annotations

import io
from contextlib import suppress
from statistics import median
from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.core.signing import BadSignature
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.text import slugify
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.classroom.grades import selectors, services
from tournament.classroom.grades.export import prepare_export
from tournament.classroom.grades.models import Grading
from tournament.core.files.downloads import download
from tournament.core.number_parsing import format_number
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.results.exports import tables
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result, validated_data

from .forms import FillForm, GradebookUploadForm, GradingForm

PER_PAGE, LATEST = 50, 5


@require_safe
@requires(Resource.STAFF)
def index(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    context = {
        "gradings": Grading.objects.filter(tournament__course=course).select_related("tournament"),
        "latest": course.tournaments.filter(state__in=STARTED_STATES).order_by("-started_at")[
            :LATEST
        ],
    }
    return render(request, "grades/list.html", context)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def create(request: HttpRequest, slug: str) -> HttpResponse:
    tournament = get_object_or_404(Tournament, slug=slug, state__in=STARTED_STATES)
    return _edit_scheme(request, Grading(tournament=tournament, name=tournament.name))


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: HttpRequest, pk: int) -> HttpResponse:
    return _edit_scheme(request, _get_grading(pk))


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
        "form": GradebookUploadForm(),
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


@require_POST
@requires(Resource.MANAGE)
def remove(request: SignedInRequest, pk: int) -> HttpResponse:
    with flash_result(request, "The grading scheme and its grades have been deleted."):
        services.remove(grading=_get_grading(pk), actor=request.user)
    return redirect("grades:list")


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STAFF)
def fill(request: HttpRequest, pk: int) -> HttpResponseBase:
    """Fill grades into a gradebook exported from a learning platform.

    The page previews the outcome for each row, then offers the completed file for download.
    """
    grading = _get_grading(pk)
    with suppress(BadSignature):  # no gradebook has been uploaded yet
        return _review(request, grading, FillForm(request.POST, grading.name))
    with flash_result(request):
        sheet = validated_data(GradebookUploadForm(request.POST, request.FILES))["file"]
        return _review(request, grading, FillForm.of(sheet, grading.name))
    return redirect(grading)


@never_cache
@require_safe
@requires(Resource.STAFF)
def download_table(request: HttpRequest, pk: int, form: str) -> HttpResponseBase:
    grading = _get_grading(pk)
    return download(
        request,
        lambda: tables.write_rows("grades", lambda: selectors.export_rows(grading), form),
        name=_file_name(grading, form),
        kind=tables.CONTENT_TYPES[form],
    )


@require_safe
@requires(Resource.ACCOUNT)
def own_grades(request: SignedInRequest) -> HttpResponse:
    grades = selectors.own_grades(request.user.pk, course_of(request))
    return render(request, "grades/my_grades.html", {"grades": grades})


def _get_grading(pk: int) -> Grading:
    return get_object_or_404(Grading.objects.select_related("tournament"), pk=pk)


def _edit_scheme(request: HttpRequest, grading: Grading) -> HttpResponse:
    form = GradingForm(request.POST or None, grading=grading)
    if form.is_valid():
        with flash_result(request):
            services.save(grading=grading, **form.cleaned_data)
            total = format_number(grading.most)
            messages.success(request, f"Scheme saved. The highest possible grade is {total}.")
            return redirect(grading)
    context = {"form": form, "grading": grading}
    return render(request, "grades/form.html", context, status=422 if form.errors else 200)


def _review(request: HttpRequest, grading: Grading, form: FillForm) -> HttpResponseBase:
    sheet = form.export
    context: dict[str, Any] = {"grading": grading, "form": form, "platform": sheet.platform}
    if form.is_valid() and not form.needs_confirmation:
        export = prepare_export(grading, sheet, form.cleaned_data)
        if request.POST.get("download") == export.digest:
            name = _file_name(grading, "txt" if sheet.platform.separator == "\t" else "csv")
            return download(request, lambda: io.BytesIO(export.content), name=name, kind="text/csv")
        if "download" in request.POST:
            messages.warning(
                request, "The file has changed since the last preview. Review it, then download it."
            )
        context |= {
            "export": export,
            "lines": sorted(export.rows, key=lambda row: (row.value is not None, not row.note)),
            "filled": len(export.filled),
            "missing": export.missing,
            "most": export.out_of,
            "seal": export.digest,
            "doubt": selectors.export_warning(grading),
        }
    return render(request, "grades/gradebook_export.html", context)


def _file_name(grading: Grading, extension: str) -> str:
    return f"{slugify(grading.name) or grading.tournament.slug}-grades.{extension}"
