"""Views for the list of a team's matches, and for the download of their replays."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, render
from django.utils.cache import patch_cache_control
from django.views.decorators.http import require_safe

from tournament.core.files.downloads import build_temp_file, download
from tournament.domain.agents.file_names import file_name
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource
from tournament.web.agents.match_filter import MatchFilterForm
from tournament.web.agents.match_list_card import MatchListCard
from tournament.web.agents.replay_zip import size_problem, write_replay_zip
from tournament.web.common.access import requires


@require_safe
@requires(Resource.STANDINGS)
def index(request: HttpRequest, slug: str) -> HttpResponse:
    form = MatchFilterForm(request, get_object_or_404(Team, slug=slug))
    if not form.is_valid():
        return _page(request, form)
    card = MatchListCard(form.selection(), form.query, request.GET.get("page"))
    return _page(request, form, card=card)


@require_safe
@requires(Resource.REPLAY)
def replays(request: HttpRequest, slug: str) -> HttpResponseBase:
    form = MatchFilterForm(request, get_object_or_404(Team, slug=slug))
    if not form.is_valid():
        return _page(request, form)
    selection = form.selection()
    if problem := size_problem(selection.counts()):
        return _page(request, form, problem=problem)
    response = download(
        request,
        lambda: build_temp_file(lambda file: write_replay_zip(file, selection)),
        name=f"{file_name(form.team)}-replays.zip",
        kind="application/zip",
    )
    patch_cache_control(response, no_store=True)
    return response


def _page(
    request: HttpRequest,
    form: MatchFilterForm,
    card: MatchListCard | None = None,
    problem: str = "",
) -> HttpResponse:
    """Render the filter with the list in `card`, or else with the reasons for a refusal."""
    context = {"team": form.team, "form": form, "card": card, "problem": problem}
    return render(request, "agents/team_matches.html", context, status=200 if card else 422)
