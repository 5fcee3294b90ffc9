"""Views that show what a deletion removes, and that delete once the name has been typed."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.deletion import contents, courses, tournaments
from tournament.classroom.disputes.models import Contest
from tournament.core.errors import Refusal
from tournament.domain.courses.models import TEACHING
from tournament.domain.permissions import Resource, course_access
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.tournament_lookups import get_tournament

from .forms import ConfirmNameForm
from .tournament_effects import TournamentEffects


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def delete_tournament(request: SignedInRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    form = _form(request, tournament.name)
    if _deleted(
        form, lambda: tournaments.delete_tournament(tournament=tournament, actor=request.user)
    ):
        messages.success(request, f"Deleted the tournament “{tournament}”.")
        return redirect("tournaments:list")
    counts = contents.of_tournament(tournament)
    context = {
        "tournament": tournament,
        "effects": TournamentEffects(tournament, has_contents=bool(counts)),
        "obstacles": tournaments.obstacles(tournament),
        "contents": counts,
        "columns": tournaments.empty_columns(tournament),
        "open_disputes": Contest.objects.filter(job__tournament=tournament, is_open=True).count(),
    }
    return _page(request, "deletion/tournament.html", form, context)


@require_POST
@requires(Resource.MANAGE)
def delete_repeating(request: SignedInRequest, pk: int) -> HttpResponse:
    """Delete a series. There is no typed confirmation, as a series with results is refused."""
    series = get_object_or_404(course_of(request).series, pk=pk)
    with flash_result(request, f"Deleted the tournament “{series}”."):
        tournaments.delete_repeating(repeating=series, actor=request.user)
    return redirect("tournaments:list")


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.OWN_COURSE, "This page is for the owners of the course.")
def delete_course(request: SignedInRequest) -> HttpResponse:
    course = course_of(request)
    form = _form(request, course.name)
    if _deleted(form, lambda: courses.delete_course(course=course, actor=request.user)):
        messages.success(request, f"Deleted the course “{course}”.")
        return redirect("courses:list")
    taught = [one.course for one in course_access(request.user).values() if one.role in TEACHING]
    context = {
        "obstacles": courses.obstacles(course),
        "contents": contents.of_course(course),
        "teaches_no_other": taught == [course],
    }
    return _page(request, "deletion/course.html", form, context)


def _form(request: HttpRequest, name: str) -> ConfirmNameForm:
    return ConfirmNameForm(request.POST if request.method == "POST" else None, expected=name)


def _deleted(form: ConfirmNameForm, delete: Callable[[], None]) -> bool:
    """Call `delete` if the form is valid. Return False if it is not, or if `delete` refuses."""
    if form.is_valid():
        try:
            delete()
        except Refusal as refusal:
            form.add_error("name", str(refusal))
    return form.is_valid()


def _page(
    request: HttpRequest, template: str, form: ConfirmNameForm, context: dict[str, Any]
) -> HttpResponse:
    return render(request, template, {"form": form, **context}, status=422 if form.errors else 200)
