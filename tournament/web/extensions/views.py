"""Actions that give, change and revoke extra time."""

from __future__ import annotations

from functools import partial

from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.series import run_extensions
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.lateness import has_submitted_late
from tournament.domain.tournaments.models import Extension, PlannedExtension
from tournament.pipeline.planning import accommodations, extensions
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.return_page import redirect_back
from tournament.web.extensions.forms import ExtraTimeForm
from tournament.web.extensions.granting import grant
from tournament.web.tournaments.action_preview import Question, confirmation_page

_REVOKED = "Extra time revoked."
_UNANNOUNCED = "The team has already submitted in this time, while no late penalty applied."


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def give(request: SignedInRequest) -> HttpResponse:
    """Give extra time in any of the course's tournaments, to a team or to a `student`."""
    if request.method != "POST":
        return redirect(_teams_with_extra_time())
    course, data = course_of(request), request.POST
    key, student = data.get("student", ""), None
    if key:
        key = key if key.isdecimal() and len(key) < 10 else "0"
        student = get_object_or_404(course.enrolments.select_related("user"), pk=key)
    form = ExtraTimeForm(data, course=course, student=student)
    back = student.get_absolute_url() if student else _teams_with_extra_time()
    return grant(request, form, back) or render(
        request, "extensions/give.html", {"form": form, "back": back}, status=422
    )


@require_POST
@requires(Resource.MANAGE)
def revoke(request: SignedInRequest, number: int) -> HttpResponse:
    extension = get_object_or_404(Extension, pk=number, tournament__course=course_of(request))
    with flash_result(request, _REVOKED):
        extensions.revoke(extension=extension, actor=request.user)
    return _back(request)


@require_POST
@requires(Resource.MANAGE)
def set_penalty(request: SignedInRequest, number: int) -> HttpResponse:
    extension = get_object_or_404(Extension, pk=number, tournament__course=course_of(request))
    applies = bool(request.POST.get("applies"))
    change = partial(
        extensions.set_penalty, extension=extension, applies=applies, actor=request.user
    )
    verb, back = "Apply" if applies else "Waive", _back(request)
    note = _UNANNOUNCED * (applies and has_submitted_late(extension))
    title = f"{verb} the late penalty of {extension.team}?"
    question = Question(title, f"{verb} penalty", back["Location"], applies, note)
    if page := confirmation_page(request, question, extension.tournament, change):
        return page
    with flash_result(request, "Late penalty applied." if applies else "Late penalty waived."):
        change()
    return back


@require_POST
@requires(Resource.MANAGE)
def revoke_planned(request: SignedInRequest, number: int) -> HttpResponse:
    planned = get_object_or_404(PlannedExtension, pk=number, series__course=course_of(request))
    with flash_result(request, _REVOKED):
        run_extensions.revoke(planned)
    return _back(request)


@require_POST
@requires(Resource.MANAGE)
def revoke_accommodation(request: SignedInRequest, number: int) -> HttpResponse:
    accommodation = get_object_or_404(course_of(request).accommodations, pk=number)
    with flash_result(request, _REVOKED):
        accommodations.revoke(accommodation=accommodation, actor=request.user)
    return _back(request)


def _teams_with_extra_time() -> str:
    return reverse("agents:instructor") + "?show=extended"


def _back(request: HttpRequest) -> HttpResponse:
    return redirect_back(request, _teams_with_extra_time())
