"""Views that download a course file, and that preview and import one."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils.http import content_disposition_header
from django.views.decorators.http import require_POST, require_safe

from tournament.classroom.course_files.reading import MAX_BYTES, TOO_LARGE, decode, read_course_file
from tournament.classroom.course_files.writing import write_course_file
from tournament.classroom.marks.document import DocumentError
from tournament.core.errors import Refusal
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.games.change_message import change_message
from tournament.web.tournaments.imported_tournament import remember

from .importing import import_file


@require_safe
@requires(Resource.MANAGE)
def download(request: HttpRequest) -> HttpResponse:
    """Send the course's settings as TOML. `?column=ID` adds a grading's tournament and scheme."""
    course, key = course_of(request), request.GET.get("column", "")
    gradings = course.gradings.filter(manual_maximum=None)
    is_number = key.isascii() and key.isdigit() and len(key) < 10
    grading = get_object_or_404(gradings, pk=int(key) if is_number else 0) if key else None
    try:
        text = write_course_file(course, grading)
    except Refusal as refusal:
        return _refuse(request, refusal)
    response = HttpResponse(text, content_type="application/toml; charset=utf-8")
    response["Content-Disposition"] = content_disposition_header(True, f"{course.slug}.toml") or ""
    return response


@require_POST
@requires(Resource.MANAGE)
def upload(request: SignedInRequest) -> HttpResponse:
    """Preview the course file posted as `file`, or import it once it is posted back as `text`."""
    course, is_preview = course_of(request), "text" not in request.POST
    try:
        text = decode(_uploaded(request) if is_preview else _confirmed(request))
        file = read_course_file(text, for_site=True)
        done = import_file(file, course=course, actor=request.user, is_preview=is_preview)
    except DocumentError as error:
        return _refuse(request, f"Nothing was imported. {error}")
    if is_preview:
        return render(request, "course_files/preview.html", {"done": done, "text": text})
    game = [change_message(done.change)] if done.change.is_changed else []
    messages.success(request, " ".join(["File imported.", *game, *done.added]))
    for warning in done.warnings:
        messages.warning(request, warning)
    if not done.has_tournament:
        return redirect("games:settings")
    return redirect(remember(request, done.settings, done.marks))


def _uploaded(request: HttpRequest) -> bytes:
    if getattr(request, "upload_too_large", False):
        raise DocumentError(TOO_LARGE)
    if "file" not in request.FILES:
        raise DocumentError("Choose a file.")
    data: bytes = request.FILES["file"].read(MAX_BYTES + 1)  # type: ignore[union-attr]
    return data


def _confirmed(request: HttpRequest) -> bytes:
    return request.POST["text"].replace("\r\n", "\n").encode()  # A browser adds the returns.


def _refuse(request: HttpRequest, reason: object) -> HttpResponse:
    messages.error(request, str(reason))
    return redirect(reverse("games:settings"))
