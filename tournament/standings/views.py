from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from tournament.accounts.permissions import Resource, requires
from tournament.courses.addresses import course_of, part_of

from .figures import figures
from .selectors import leaderboard


@require_safe
@requires(Resource.STANDINGS)
def board(request: HttpRequest) -> HttpResponse:
    context = {"lines": leaderboard(course=course_of(request)), "own_team": part_of(request).team}
    return render(request, "standings/leaderboard.html", context)


@require_safe
@requires(Resource.STANDINGS)
def numbers(request: HttpRequest) -> HttpResponse:
    """What all matches of the course say together."""
    return render(
        request,
        "standings/statistics.html",
        figures(page=request.GET.get("page"), course=course_of(request)),
    )
