"""The staff page on which a course's reference solutions are added and removed."""

from __future__ import annotations

import logging
from typing import Any, NamedTuple
from zipfile import BadZipFile

from django.conf import settings
from django.contrib import messages
from django.core.files.uploadedfile import UploadedFile
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from tournament.classroom.similarity import services
from tournament.classroom.similarity.course_references import (
    includable_courses,
    solutions_of,
    sources_of,
)
from tournament.classroom.similarity.models import ReferenceSource
from tournament.classroom.similarity.reference_zips import MAX_SOLUTIONS
from tournament.classroom.submission_downloads.contents import DownloadError
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, may, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.encoding_question import asks_for_encoding, chosen_encoding
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.upload_handler import upload_limit
from tournament.web.submission_import.forms import DownloadForm
from tournament.web.submission_import.views import NOT_STORED

log = logging.getLogger(__name__)

_MAX_ROWS = 5_000


class _ListedSource(NamedTuple):
    source: ReferenceSource
    solutions: int
    left_out: list[tuple[str, str]]


def _size_limit(request: HttpRequest) -> int:
    is_allowed = may(request, Resource.STAFF)
    return int(settings.IMPORT_MAX_BYTES if is_allowed else settings.UPLOAD_MAX_BYTES)


@upload_limit(_size_limit)
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STAFF)
@asks_for_encoding
def references(request: SignedInRequest) -> HttpResponse:
    """List, add and remove reference solutions. `?tournament=SLUG` adds a link back."""
    course, form = course_of(request), DownloadForm()
    if "remove" in request.POST:
        with flash_result(request, "The reference solutions were removed."):
            services.remove_references(
                course=course, source=_number(request.POST["remove"]), by=request.user
            )
    elif "course" in request.POST:
        with flash_result(request, "That course's submissions are now reference solutions."):
            earlier = _number(request.POST["course"])
            services.include_course(course=course, earlier=earlier, by=request.user)
    elif request.method == "POST":
        was_too_large = getattr(request, "upload_too_large", False)
        form = DownloadForm(request.POST, request.FILES, was_too_large=was_too_large)
        if form.is_valid() and (problem := _add_zip(request, form.cleaned_data["file"])):
            form.add_error("file", problem)
    if request.method == "POST" and not form.errors:
        return redirect(request.get_full_path())
    context = {
        "form": form,
        "sources": [_listed(row) for row in sources_of(course.pk)],
        "max_rows": _MAX_ROWS,
        "courses": includable_courses(request.user, course),
        "max_solutions": f"{MAX_SOLUTIONS:,}",
        "may_change": not course.archived_at,
        "origin": course.tournaments.filter(slug=request.GET.get("tournament", "")[:100]).first(),
    }
    return render(
        request, "similarity/references.html", context, status=422 if form.errors else 200
    )


def _listed(row: ReferenceSource) -> _ListedSource:
    solutions = solutions_of(row)
    try:
        left_out = solutions.left_out()
    except store.Missing, OSError, BadZipFile:  # Staff need this page to remove the file.
        left_out = [(row.filename, "The stored file cannot be read. Remove it and add it again.")]
    return _ListedSource(row, row.solutions or len(solutions.names()), left_out)


def _add_zip(request: SignedInRequest, file: UploadedFile[Any]) -> str:
    """Add the solutions in a zip file. Return an error message, or ""."""
    try:
        packed = services.add_zip(
            course=course_of(request),
            filename=file.name or "",
            chunks=file.chunks(),
            encoding=chosen_encoding(request.POST),
            by=request.user,
        )
    except (DownloadError, Refusal) as error:
        return str(error)
    except OSError:
        log.exception("Reference solutions could not be stored")
        return NOT_STORED
    messages.success(request, f"Added {counted(packed.solutions, 'different reference solution')}.")
    for note in packed.notes:
        messages.warning(request, note)
    return ""


def _number(text: str) -> int:
    return int(text) if text.isascii() and text.isdigit() and len(text) < 10 else 0
