"""Views that export grades, as a table or into a file from a learning platform."""

from __future__ import annotations

import io
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

from django.contrib import messages
from django.core.signing import BadSignature
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils.text import slugify
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_safe

from tournament.classroom.grades import calculated, selectors
from tournament.classroom.grades.gradebook import exports
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.platform_export.export import (
    Source,
    grading_source,
    prepare_export,
)
from tournament.core.files.downloads import download
from tournament.core.obstacles import Unconfirmed, require_confirmed
from tournament.domain.permissions import Resource
from tournament.results.exports import tables
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of
from tournament.web.common.encoding_question import asks_for_encoding
from tournament.web.common.flash_messages import flash_result, validated_data

from .export_forms import FillForm, TotalFillForm, UploadForm
from .export_preview import ExportPreview


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STAFF)
def fill(request: HttpRequest, pk: int) -> HttpResponseBase:
    """Fill one grading's grades into a file from a learning platform."""
    grading = _get_grading(pk)
    released = _is_released(request)
    up = {"up": grading.name, "up_url": grading.get_absolute_url()}
    return _fill(
        request, FillForm, grading.name, lambda: grading_source(grading, released=released), up
    )


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STAFF)
def fill_total(request: HttpRequest) -> HttpResponseBase:
    course, as_zero = course_of(request), request.POST.get("missing") == "zero"
    if request.method == "POST" and not _is_released(request):
        exports.bring_up_to_date(course.gradings.all())
    return _fill(
        request,
        TotalFillForm,
        exports.TOTAL_TITLE,
        lambda: exports.total_source(
            course, missing_as_zero=as_zero, released=_is_released(request)
        ),
        {"up": "Gradebook", "up_url": reverse("grades:gradebook")},
    )


@never_cache
@require_safe
@requires(Resource.STAFF)
def download_table(request: HttpRequest, pk: int, form: str) -> HttpResponseBase:
    grading = _get_grading(pk)
    released = _is_released(request) if "grades" in request.GET else bool(grading.published_at)
    if not released and calculated.load(grading).is_pending:
        messages.warning(request, "The grades are being calculated. Try again in a moment.")
        return redirect(grading)
    rows = partial(selectors.export_rows, grading, released=released)
    return download(
        request,
        lambda: tables.write_rows("grades", rows, form),
        name=_file_name(grading.name + " released" * _is_released(request), form),
        kind=tables.CONTENT_TYPES[form],
    )


@never_cache
@require_safe
@requires(Resource.STAFF)
def download_gradebook(request: HttpRequest, form: str) -> HttpResponseBase:
    course, grades = course_of(request), request.GET.get("grades", "")
    confirmed = request.GET.getlist("confirm")
    exports.bring_up_to_date(() if _is_released(request) else course.gradings.all())
    obstacles = exports.table_obstacles(course, grades)
    try:
        require_confirmed(obstacles, confirmed)
    except Unconfirmed:
        context = {"obstacles": obstacles, "confirmed": confirmed, "grades": grades}
        context["up_url"] = reverse("grades:gradebook")
        return render(request, "grades/download.html", context, status=409)
    rows = partial(exports.table_rows, course, grades)
    return download(
        request,
        lambda: tables.write_rows("gradebook", rows, form),
        name=f"{course.slug}{'-released' * _is_released(request)}-gradebook.{form}",
        kind=tables.CONTENT_TYPES[form],
    )


@asks_for_encoding
def _fill(
    request: HttpRequest,
    form_class: type[FillForm],
    title: str,
    load: Callable[[], Source],
    breadcrumb: dict[str, str],
) -> HttpResponseBase:
    """Ask for a platform's file, preview the outcome for each row, then offer the download."""
    if request.method != "POST":
        context = {"form": UploadForm(), "title": title, **breadcrumb}
        return render(request, "grades/platform_upload.html", context)
    with flash_result(request):
        with suppress(BadSignature):  # the request has a newly uploaded file instead
            return _review(request, form_class(request.POST, title), load, breadcrumb)
        sheet = validated_data(UploadForm(request.POST, request.FILES))["file"]
        return _review(request, form_class.of(sheet, title), load, breadcrumb)
    return redirect(request.path)


def _review(
    request: HttpRequest, form: FillForm, load: Callable[[], Source], breadcrumb: dict[str, str]
) -> HttpResponseBase:
    sheet = form.export
    context: dict[str, Any] = {"form": form, "platform": sheet.platform, **breadcrumb}
    context |= {"preview": None, "lines": []}
    if form.is_valid() and not form.needs_confirmation:
        source = load()
        export = prepare_export(source, sheet, form.cleaned_data)
        obstacles, confirmed = source.obstacles(export), request.POST.getlist("confirm")
        if request.POST.get("download") == export.digest:
            with flash_result(request):
                require_confirmed(obstacles, confirmed)
                name = _file_name(source.title, "txt" if sheet.separator == "\t" else "csv")
                content = partial(io.BytesIO, export.content)
                return download(request, content, name=name, kind="text/csv")
        elif "download" in request.POST:
            messages.warning(
                request, "The file has changed since the last preview. Review it, then download it."
            )
        context |= {
            "export": export,
            "lines": sorted(export.rows, key=lambda row: (row.value is not None, not row.note)),
            "preview": ExportPreview(export),
            "seal": export.digest,
            "source_warnings": source.warnings,
            "obstacles": obstacles,
            "confirmed": confirmed,
        }
    return render(request, "grades/platform_export.html", context)


def _is_released(request: HttpRequest) -> bool:
    """Return True if the user asks for the grades that students see, not the current ones."""
    return (request.POST or request.GET).get("grades") == exports.RELEASED


def _file_name(title: str, extension: str) -> str:
    return f"{slugify(title) or 'course'}-grades.{extension}"


def _get_grading(pk: int) -> Grading:
    return get_object_or_404(Grading.objects.select_related("tournament"), pk=pk)
