"""A tournament's *Teams and extra time* tab. A league's run uses this page only for baselines."""

from __future__ import annotations

from django.core.paginator import Paginator
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_safe

from tournament.core.database.folding import Folded
from tournament.domain.agents.models import Team
from tournament.domain.agents.selectors import teams_matching
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.extensions.forms import ExtraTimeForm
from tournament.web.extensions.granting import grant, has_published_code
from tournament.web.extensions.rows import rows_of_source
from tournament.web.tournaments.frame import render_tab
from tournament.web.tournaments.team_rows import team_rows

PER_PAGE = 20


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def of_tournament(request: SignedInRequest, slug: str) -> HttpResponse:
    return _tab(request, get_tournament(request, slug))


@require_safe
@requires(Resource.MANAGE)
def from_notification(request: SignedInRequest, slug: str) -> HttpResponse:
    """Redirect from the URL that notifications had, which remains in sent emails."""
    return redirect("tournaments:teams", slug)


def _tab(request: SignedInRequest, source: Tournament) -> HttpResponse:
    form = ExtraTimeForm(request.POST or None, course=source.course, source=source)
    if granted := grant(request, form, reverse("tournaments:teams", args=[source.slug])):
        return granted
    search = request.GET.get("q", "").strip()[:100]
    page = Paginator(_teams(source, search), PER_PAGE).get_page(request.GET.get("page"))
    lines = team_rows(source, list(page))
    extra_time = Paginator(rows_of_source(source), PER_PAGE)
    context = {
        "form": form,
        "words": search,
        "page": page,
        "lines": lines,
        "has_entries": any(line.entry for line in lines),
        "extra_time": extra_time.get_page(request.GET.get("extra")),
    }
    if source.state in STARTED_STATES:
        plays = Exists(source.entries.filter(team=OuterRef("pk")))
        teams = source.course.teams.annotate(plays=plays).order_by("plays", Folded("name"))
        teams = teams.filter(plays=True) if source.is_knockout else teams
        context["addable"] = teams.values_list("pk", "name", "plays")
        context["sources_published"] = has_published_code(source)
    response = render_tab(request, source, "teams", "tournaments/teams.html", **context)
    response.status_code = 422 if form.errors else 200
    return response


def _teams(source: Tournament, search: str) -> QuerySet[Team]:
    teams = source.course.teams.order_by("is_baseline", Folded("name"), "pk")
    if search:
        teams = teams.filter(pk__in=[one.pk for one in teams_matching(search, source.course)])
    if source.started_at:
        return teams.filter(pk__in=source.entries.values("team"))
    return teams.filter(Q(retired=False) if source.all_ready else Q(pk__in=source.teams.all()))
