"""Views for changing a course's game, and for following the checks that a change starts."""

from __future__ import annotations

from django.contrib import messages
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods, require_safe

from tournament.core.errors import Refusal
from tournament.domain.courses.enrolment import lock
from tournament.domain.games.selectors import game_of
from tournament.domain.permissions import Resource
from tournament.pipeline.games import GameChange, change_game
from tournament.pipeline.submissions.rechecks import RecheckStatus
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of

from .change_message import change_message
from .forms import GameForm
from .game_page import GamePage, RechecksCard


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def settings(request: SignedInRequest) -> HttpResponse:
    course = course_of(request)
    if request.method != "POST":
        return _page(request, GameForm(course=course))
    data, files = request.POST, request.FILES
    was_too_large = getattr(request, "upload_too_large", False)
    form = GameForm(data, files, course=course, was_too_large=was_too_large)
    try:
        change = _save(request, form) if form.is_valid() else None
    except Refusal as refusal:
        form.add_error(None, str(refusal))
        change = None
    if change is None:
        return _page(request, form, status=422)
    level = messages.WARNING if change.differing or change.running else messages.SUCCESS
    messages.add_message(request, level, change_message(change))
    for note in form.library_notes:
        messages.warning(request, note)
    return redirect("games:settings")


@require_safe
@requires(Resource.MANAGE)
def rechecks(request: HttpRequest) -> HttpResponse:
    card = RechecksCard(RecheckStatus.of(course_of(request)))
    return render(request, "games/_rechecks.html", {"card": card})


@transaction.atomic
def _save(request: SignedInRequest, form: GameForm) -> GameChange | None:
    course = lock(course_of(request))
    form.reject_if_outdated(game_of(course))
    return None if form.errors else change_game(course, request.user, **form.values())


def _page(request: HttpRequest, form: GameForm, status: int = 200) -> HttpResponse:
    card = RechecksCard(RecheckStatus.of(course_of(request)))
    gradings = course_of(request).gradings.filter(manual_maximum=None).only("name", "course")
    context = {"form": form, "page": GamePage(form), "card": card, "gradings": gradings}
    return render(request, "games/settings.html", context, status=status)
