"""Views for a course's leaderboard, the comparison of two teams, and the match statistics."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from tournament.domain.permissions import Resource
from tournament.results.ratings import selectors as ratings
from tournament.results.ratings.leaderboard import leaderboard
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of
from tournament.web.standings.rating_plots import Axis

from .statistics_text import statistics_context


@require_safe
@requires(Resource.STANDINGS)
def leaderboard_page(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    lines = leaderboard(course=course)
    axis = Axis.without_outliers([line.rating for line in lines if line.rating])
    context = {
        "lines": [(line, line.rating and axis.interval(line.rating)) for line in lines],
        "has_baselines": any(line.team.is_baseline and line.rating for line in lines),
        "unlisted": ratings.unlisted_teams(course).items(),
    }
    return render(request, "standings/leaderboard.html", context)


@require_safe
@requires(Resource.STANDINGS)
def compare_teams(request: HttpRequest) -> HttpResponse:
    """Compare the ratings of two teams, selected with `?team=SLUG&team=SLUG`."""
    lines = leaderboard(course=course_of(request))
    rated = {line.team.slug: line.rating for line in lines if line.rating}
    chosen = [rated[slug] for slug in dict.fromkeys(request.GET.getlist("team")) if slug in rated]
    context: dict[str, object] = {"rated": rated.values(), "chosen": [*chosen, None, None][:2]}
    if len(chosen) == 2:
        duel, axis = ratings.compare_teams(chosen), Axis.around(chosen, 0.1)
        context["duel"] = duel
        context["both"] = [(one, axis.interval(one)) for one in (duel.one, duel.other)]
    return render(request, "ratings/compare_teams.html", context)


@require_safe
@requires(Resource.STANDINGS)
def statistics_page(request: HttpRequest) -> HttpResponse:
    """Show statistics over all the matches in the course."""
    return render(
        request,
        "standings/statistics.html",
        statistics_context(page=request.GET.get("page"), course=course_of(request)),
    )
