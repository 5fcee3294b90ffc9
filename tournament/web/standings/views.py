"""Views for a course's leaderboard and for the comparison of two teams."""

from __future__ import annotations

from functools import partial

from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.utils.cache import patch_cache_control
from django.views.decorators.http import require_safe

from tournament.core.files.downloads import download
from tournament.domain.permissions import Resource
from tournament.results.exports import tables
from tournament.results.exports.leaderboard import leaderboard_rows
from tournament.results.ratings import selectors as ratings
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.statistics.overview import Overview
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of, current_access
from tournament.web.standings.comparison_page import ComparisonPage
from tournament.web.standings.leaderboard_table import leaderboard_table
from tournament.web.standings.podium import leaderboard_podium
from tournament.web.statistics.coach import comparison_card
from tournament.web.statistics.scopes import course_scope
from tournament.web.statistics.text import gaps


@require_safe
@requires(Resource.STANDINGS)
def leaderboard_page(request: HttpRequest) -> HttpResponse:
    lines, own_team = leaderboard(course=course_of(request)), current_access(request).team
    table = leaderboard_table(lines, request.GET.get("page"), own_team)
    context = {
        "table": table,
        "podium": None if table.page.has_previous() else leaderboard_podium(lines),
        "is_own_team_unranked": own_team and all(line.team.pk != own_team for line in lines),
    }
    return render(request, "standings/leaderboard.html", context)


@require_safe
@requires(Resource.STANDINGS)
def export(request: HttpRequest, form: str) -> HttpResponseBase:
    rows = partial(leaderboard_rows, course_of(request))
    response = download(
        request,
        lambda: tables.write_rows("leaderboard", rows, form),
        name=f"leaderboard.{form}",
        kind=tables.CONTENT_TYPES[form],
    )
    patch_cache_control(response, no_store=True)
    return response


@require_safe
@requires(Resource.STANDINGS)
def compare_teams(request: HttpRequest) -> HttpResponse:
    """Compare the ratings of two teams, selected with `?team=SLUG&team=SLUG`."""
    lines = leaderboard(course=course_of(request))
    rated = {line.team.slug: line.rating for line in lines if line.rating}
    chosen = [rated[slug] for slug in dict.fromkeys(request.GET.getlist("team")) if slug in rated]
    page = ComparisonPage(ratings.compare_teams(chosen), lines) if len(chosen) == 2 else None
    context = {
        "rated": rated.values(),
        "can_compare": len(rated) > 1,
        "menus": list(zip(("First team", "Second team"), [*chosen, None, None], strict=False)),
        "is_choice_invalid": bool(request.GET) and page is None,
        "compared": page,
    }
    if page:
        overview = Overview(course_scope(course_of(request)).tournaments)
        card = comparison_card(overview, (chosen[0].pk, chosen[1].pk))
        context |= {"cards": [card], "gaps": gaps(overview)}
    return render(request, "ratings/compare_teams.html", context)
