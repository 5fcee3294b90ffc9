"""Views that export grades, as a table or into a file from a learning platform."""

from __future__ import annotations

import io
from contextlib import suppress
from typing import Any

from django.contrib import messages
from django.core.signing import BadSignature
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.text import slugify
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_safe

from tournament.classroom.grades import selectors
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.platform_export.export import prepare_export
from tournament.core.files.downloads import download
from tournament.domain.permissions import Resource
from tournament.results.exports import tables
from tournament.web.common.access import requires
from tournament.web.common.flash_messages import flash_result, validated_data

from .export_forms import FillForm, UploadForm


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
        sheet = validated_data(UploadForm(request.POST, request.FILES))["file"]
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
    return render(request, "grades/platform_export.html", context)


def _file_name(grading: Grading, extension: str) -> str:
    return f"{slugify(grading.name) or grading.tournament.slug}-grades.{extension}"


def _get_grading(pk: int) -> Grading:
    return get_object_or_404(Grading.objects.select_related("tournament"), pk=pk)
