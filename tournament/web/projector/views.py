"""The page of the projector view, and the request with which it reports its progress."""

from __future__ import annotations

from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpResponse, JsonResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.cache import never_cache
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_POST, require_safe

from tournament.classroom import release
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.core.obstacles import keys_of, unconfirmed
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Match, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline import reveal
from tournament.pipeline.release_guard import release_obstacles
from tournament.results.standings.knockout import Knockout
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.projector.document import projector_document


class _RevealForm(forms.Form):
    count = forms.IntegerField(min_value=0)
    version = forms.CharField()


@gzip_page
@never_cache
@require_safe
@requires(Resource.MANAGE)
def projector(request: SignedInRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    if tournament.state != TournamentState.FINISHED:
        messages.error(request, "The projector view opens once all pairings have been played.")
        return redirect(tournament)
    obstacles = release_obstacles([tournament]) if tournament.withholds else []
    if unconfirmed(obstacles, ticked := request.GET.getlist("confirm")):
        page = {"tournament": tournament, "obstacles": obstacles, "confirmed": ticked}
        return render(request, "projector/too_early.html", page)
    knockout = Knockout.of(tournament) if tournament.is_knockout else None
    context: dict[str, Any] = {
        "tournament": tournament,
        "tournament_url": tournament.get_absolute_url(),
        "show": projector_document(tournament, _playback_url, knockout),
        "may_release": tournament.withholds,
        "confirmed": keys_of(obstacles),
    }
    if knockout and tournament.withholds:
        context["reveal"] = {
            "version": reveal.results_version(knockout),
            "count": reveal.revealed_count(knockout),
        }
    return render(request, "projector/page.html", context)


@require_POST
@requires(Resource.MANAGE)
def report_progress(request: SignedInRequest, slug: str) -> HttpResponse:
    """Reveal to students the results that the projector has shown so far.

    Posting `hide` hides the revealed results again, and posting `release` releases all results.
    """
    tournament = get_tournament(request, slug)
    if "release" in request.POST:
        return _release_results(request, tournament)
    if "hide" in request.POST:
        reveal.hide_revealed(tournament=tournament, actor=request.user)
        return redirect("tournaments:projector", slug)
    form = _RevealForm(request.POST)
    if not form.is_valid():
        return JsonResponse({"message": "The request was not valid. Reload this page."}, status=422)
    try:
        count = reveal.reveal(
            tournament=tournament,
            actor=request.user,
            confirmed=_confirmed(request),
            **form.cleaned_data,
        )
    except Refusal as refusal:
        return JsonResponse({"message": str(refusal)}, status=409)
    return JsonResponse({"count": count})


def _release_results(request: SignedInRequest, tournament: Tournament) -> HttpResponse:
    try:
        if tournament.state != TournamentState.FINISHED:
            raise Refusal("Some pairings are being played again.")
        release.release(
            runs=list(release.hidden_runs(tournament)),
            actor=request.user,
            confirmed=_confirmed(request),
        )
    except Refusal as refusal:
        return JsonResponse({"message": str(refusal)}, status=409)
    return JsonResponse({})


def _confirmed(request: SignedInRequest) -> list[str]:
    return request.POST.get("confirmed", "").split()


def _playback_url(match: Match) -> str:
    return reverse("replays:film", args=[match.pk]) if store.has(match.replay_sha256) else ""
