"""The list of tournaments and the read-only tabs of a tournament."""

from __future__ import annotations

from typing import Any

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.utils.cache import patch_cache_control
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_safe

from tournament.classroom.release import Source
from tournament.classroom.series import calendar_feed
from tournament.classroom.series.schedule_text import describe_schedule
from tournament.core.files.downloads import download
from tournament.domain.permissions import Resource, require
from tournament.domain.tournaments import selectors
from tournament.domain.tournaments.entrants import agents_of, entrants_of
from tournament.domain.tournaments.models import Participant, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.team_deadlines import open_deadlines
from tournament.pipeline.planning.start_plan import plan_of
from tournament.results.exports import tables
from tournament.web.common.access import may, requires
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.tournament_lookups import get_tournament, get_tournament_with_results
from tournament.web.live.access import Scope, expect_polls
from tournament.web.live.copies import watched_parts
from tournament.web.live.fragments import TableChoice, table_for
from tournament.web.stalls import host_shortage
from tournament.web.statistics.highlight_cards import site_highlights
from tournament.web.tournaments.cross_table_menus import block_menus
from tournament.web.tournaments.frame import feed_url, render_tab
from tournament.web.tournaments.pairing_filter import PairingFilter
from tournament.web.tournaments.pairing_rows import PairingRow
from tournament.web.tournaments.ranking_rules import RankingRules
from tournament.web.tournaments.staff_list import StaffListRow
from tournament.web.tournaments.start_card import StartCard
from tournament.web.tournaments.views.cached_tables import (
    blocks_of,
    highlight_team,
    nearest_blocks,
    requested_blocks,
)

PER_PAGE = 50
PREVIEW_TEAMS_PER_PAGE = 25


@require_safe
@requires(Resource.STANDINGS)
def index(request: HttpRequest) -> HttpResponse:
    """List the tournaments. For staff, a repeating tournament is one row instead of its runs."""
    course, manages = course_of(request), may(request, Resource.MANAGE)
    found = selectors.visible_tournaments(drafts=manages, course=course)
    context: dict[str, Any] = {
        "may_manage": manages,
        "coming": open_deadlines(course, current_access(request).team),
        "calendar": calendar_feed.feed_url(course, request.user.pk),
    }
    if is_staff := may(request, Resource.STAFF):
        found = found.filter(series=None).select_related("course")
    page = context["page"] = Paginator(found, PER_PAGE).get_page(request.GET.get("page"))
    if is_staff:
        sources: list[Source] = [*(() if page.has_previous() else course.series.all()), *page]
        gradings = list(course.gradings.all())
        context["rows"] = [StaffListRow(one, gradings) for one in sources]
    elif not page.has_previous():
        context["leagues"] = [(one, describe_schedule(one)) for one in course.series.all()]
    return render(request, "tournaments/list.html", context)


@gzip_page
@require_safe
@requires(Resource.STANDINGS)
def detail(request: HttpRequest, slug: str) -> HttpResponse:
    """Show the standings, or a preview of the teams and pairings before the start."""
    tournament = get_tournament(request, slug)
    if tournament.state in (TournamentState.DRAFT, TournamentState.STARTING):
        return render_tab(
            request,
            tournament,
            "overview",
            "tournaments/draft.html",
            **_draft_context(request, tournament),
        )
    # Staff may open this page with the projector already connected.
    spares_staff = tournament.is_knockout and tournament.shows_all and "all" not in request.GET
    table = TableChoice("revealed" if spares_staff else "standings")
    context = _table_context(request, tournament, table)
    context |= {
        "feed": feed_url(request, tournament, table=table.name),
        "spares_staff": spares_staff,
        "highlights": [] if spares_staff else site_highlights(tournament),
        "ranking_rules": RankingRules(tournament),
    }
    return render_tab(request, tournament, "overview", "tournaments/standings.html", **context)


@require_safe
@requires(Resource.MANAGE)
def live_pending_checks(request: HttpRequest, slug: str) -> HttpResponse:
    """Render the checks that must finish before a tournament starts, as a polled fragment.

    Once the tournament has started, the fragment makes the whole page reload.
    """
    tournament = get_tournament(request, slug)
    awaited = [entrant for entrant in entrants_of(tournament) if entrant.is_awaited]
    context = {"tournament": tournament, "awaited": awaited}
    return render(request, "tournaments/_pending_checks.html", context)


@gzip_page
@require_safe
@requires(Resource.STANDINGS)
def cross_table(request: HttpRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    available = blocks_of(tournament)
    rows, columns = nearest_blocks(requested_blocks(request.GET), available)
    context = {
        "has_teams": bool(available[0]),
        "menus": block_menus(tournament.system, available, (rows, columns)),
        **_table_context(request, tournament, TableChoice("crosstable", rows, columns)),
        "feed": feed_url(request, tournament, table="crosstable", rows=rows, columns=columns),
    }
    return render_tab(request, tournament, "crosstable", "tournaments/crosstable.html", **context)


@require_safe
@requires(Resource.STANDINGS)
def jobs(request: HttpRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    chosen = PairingFilter.requested(tournament, request.GET)
    found = Paginator(selectors.jobs_of(tournament, state=chosen.state, team=chosen.team), PER_PAGE)
    page, own = found.get_page(request.GET.get("page")), own_team(request, tournament)
    context = {
        "page": page,
        "pairings": (PairingRow(job, own) for job in page),  # not loaded if results are hidden
        "filter": chosen,
        "own_team": own,
    }
    return render_tab(request, tournament, "jobs", "tournaments/jobs.html", **context)


@require_safe
@requires(Resource.STAFF)
def audit(request: HttpRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    found = Paginator(selectors.events_of(tournament), PER_PAGE)
    context = {"page": found.get_page(request.GET.get("page"))}
    return render_tab(request, tournament, "audit", "tournaments/audit.html", **context)


@require_safe
@requires(Resource.STANDINGS)
def export(request: HttpRequest, slug: str, table: str, form: str) -> HttpResponseBase:
    if table in tables.STAFF_ONLY_TABLES:
        require(request.user, Resource.STAFF, course_of(request))
    tournament = get_tournament_with_results(request, slug)
    response = download(
        request,
        lambda: tables.write(tournament, table, form, for_staff=may(request, Resource.STAFF)),
        name=f"{tournament.slug}-{table}.{form}",
        kind=tables.CONTENT_TYPES[form],
    )
    patch_cache_control(response, no_store=True)
    return response


def own_team(request: HttpRequest, tournament: Tournament) -> int | None:
    """Return the primary key of the visitor's team, for highlighting its rows, or None.

    The team in which the visitor took part in this tournament takes precedence over their current
    team.
    """
    if not request.user.is_authenticated:
        return None
    took_part = Participant.objects.filter(user=request.user, entry__tournament=tournament)
    team: int | None = took_part.values_list("entry__team", flat=True).first()
    return team or current_access(request).team


def _table_context(
    request: HttpRequest, tournament: Tournament, table: TableChoice
) -> dict[str, Any]:
    """Return the context for a tab's table. For spectators, it reuses the cached live feed."""
    parts = None
    if tournament.has_feed and not may(request, Resource.STAFF):
        expect_polls(request)
        parts = watched_parts(Scope.of(course_of(request), tournament), table)
    html = parts.table if parts else table_for(request, tournament, table)
    team = own_team(request, tournament)
    return {"feed_parts": parts, "table": highlight_team(html, team), "own_team": team}


def _draft_context(request: HttpRequest, tournament: Tournament) -> dict[str, Any]:
    plan = plan_of(tournament)
    entering = Paginator(plan.entering, PREVIEW_TEAMS_PER_PAGE).get_page(request.GET.get("page"))
    seeds = range(entering.start_index(), entering.start_index() + len(entering))
    return {
        "plan": plan,
        "start": StartCard(tournament, plan),
        "no_host": host_shortage.host_shortage_stall(tournament),
        "entering": entering,
        "versions": list(zip(seeds, entering, agents_of(entering), strict=True)),
        "has_seeds": tournament.is_knockout and not plan.seeding.problem,
        "left_out": Paginator(plan.left_out, PREVIEW_TEAMS_PER_PAGE).get_page(
            request.GET.get("out")
        ),
    }
