"""The statistics pages of a tournament, a league and a course."""

from __future__ import annotations

from typing import Any

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.views.decorators.http import require_safe

from tournament.classroom.series.models import Series
from tournament.domain.permissions import Resource
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.statistics.overview import Overview
from tournament.web.common.access import may, requires
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.statistics.audience import Audience
from tournament.web.statistics.highlight_cards import site_highlights
from tournament.web.statistics.links import SiteLinks
from tournament.web.statistics.page import StatisticsPage
from tournament.web.statistics.scopes import Scope, course_scope, league_scope, tournament_scope
from tournament.web.tournaments.frame import render_tab
from tournament.web.tournaments.views.pages import own_team

TEAMS_PER_PAGE = 30
RATINGS_PER_PAGE = 100


@require_safe
@requires(Resource.STANDINGS)
def of_tournament(request: HttpRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    context = _context(request, tournament_scope(tournament), own_team(request, tournament))
    return render_tab(request, tournament, "numbers", "tournaments/statistics.html", **context)


@require_safe
@requires(Resource.STANDINGS)
def of_league(request: HttpRequest, pk: int) -> HttpResponse:
    series = get_object_or_404(Series, pk=pk)
    scope = league_scope(series, with_hidden=may(request, Resource.STAFF))
    context = _context(request, scope, current_access(request).team)
    latest = next((one for one in scope.tournaments if one.visibility.is_final), None)
    context |= {
        "latest": latest,
        "highlights": site_highlights(latest) if latest else [],
        "has_hidden": any(one.withholds and one.shows_all for one in scope.tournaments),
    }
    return render_tab(request, series, "numbers", "season/statistics.html", **context)


@require_safe
@requires(Resource.STANDINGS)
def of_course(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    context = _context(request, course_scope(course), current_access(request).team)
    ratings = Paginator(leaderboard(course=course), RATINGS_PER_PAGE)
    context["teams"] = ratings.get_page(request.GET.get("teams"))
    return render(request, "standings/statistics.html", context)


def _context(request: HttpRequest, scope: Scope, team: int | None) -> dict[str, Any]:
    """Return the page's context. Its tables list one page of teams, and always the reader's."""
    overview = Overview(scope.tournaments)
    page = Paginator(overview.teams, TEAMS_PER_PAGE).get_page(request.GET.get("page"))
    listed = [one for one in overview.teams if one in page.object_list or one.team.pk == team]
    audience = Audience(
        overview, SiteLinks(scope.query), listed, team, may(request, Resource.STAFF)
    )
    return {"statistics": StatisticsPage(audience), "team_page": page}
