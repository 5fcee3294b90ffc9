"""Staff actions that change a course's starter code, which the similarity check ignores."""

from __future__ import annotations

import logging

from django.conf import settings
from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_POST

from pacman_engine.teams.upload.sizes import format_size
from tournament.classroom.similarity import services
from tournament.classroom.similarity.sample_teams import Upload
from tournament.classroom.submission_downloads.contents import DownloadError
from tournament.core.errors import Refusal
from tournament.core.plurals import listed
from tournament.domain.permissions import Resource
from tournament.web.common.access import requires
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.submission_import.views import NOT_STORED

from .views import current_findings

log = logging.getLogger(__name__)
_MARKED = "Marked as starter code. It is now ignored in this course."


@require_POST
@requires(Resource.STAFF)
def mark(request: HttpRequest, slug: str, key: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    with flash_result(request, _MARKED):
        findings = current_findings(tournament)
        row = findings.group_row(key)
        label = findings.group(row)["passages"][0].label
        services.mark_starter_code(course=tournament.course, group=row.group, label=label)
    return redirect("similarity:pairs", slug)


@require_POST
@requires(Resource.STAFF)
def mark_pair(request: HttpRequest, slug: str, first: int, second: Upload) -> HttpResponse:
    """Mark a pair's shared code as starter code, unless it differs from what the page showed."""
    tournament = get_tournament(request, slug)
    with flash_result(request, _MARKED):
        findings = current_findings(tournament)
        pair = findings.pair(first, second) if findings.has_page(first, second) else None
        if not (pair and pair["passages"] and pair["shared"].key == request.POST.get("code")):
            raise Refusal("This code has changed, or has already been marked as starter code.")
        label = pair["passages"][0][0].label
        services.mark_starter_code(course=tournament.course, group=pair["shared"], label=label)
    return redirect("similarity:pairs", slug)


@require_POST
@requires(Resource.STAFF)
def add_files(request: HttpRequest, slug: str) -> HttpResponse:
    course, files = get_tournament(request, slug).course, request.FILES.getlist("file")
    if getattr(request, "upload_too_large", False):
        limit = format_size(settings.UPLOAD_MAX_BYTES)
        messages.error(request, f"The upload is larger than {limit}. Give only the Python files.")
        files = []
    elif not files:
        messages.error(request, "Choose the files that you handed out.")
    for file in files:
        try:
            starter = services.add_starter_file(
                course=course, filename=file.name or "", chunks=file.chunks()
            )
        except (DownloadError, Refusal) as error:
            messages.error(request, str(error))
        except OSError:
            log.exception("Starter code could not be read")
            messages.error(request, NOT_STORED)
        else:
            messages.success(request, f"Now ignored in this course: {listed(starter.files)}.")
            for note in starter.notes:
                messages.warning(request, note)
    return redirect("similarity:pairs", slug)


@require_POST
@requires(Resource.STAFF)
def unmark(request: HttpRequest, slug: str, key: str) -> HttpResponse:
    course = get_tournament(request, slug).course
    with flash_result(request, "This code is compared again."):
        services.unmark_starter_code(course=course, key=key)
    return redirect("similarity:pairs", slug)
