"""The page of one match, where it is watched move by move, and the documents that it asks for."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.urls import reverse
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_safe

from pacman_engine.faults import Side
from tournament.core.http.csp import with_sandbox
from tournament.domain.permissions import Resource, allowed, is_member, require
from tournament.domain.tournaments.labels import end_words
from tournament.domain.tournaments.models import Entry, Match
from tournament.web.common.access import requires
from tournament.web.common.lookups import match_for
from tournament.web.common.match_viewer import Viewer, send_film, send_notes, send_proof
from tournament.web.disputes.views import section_of


@with_sandbox
@require_safe
@requires(Resource.REPLAY)
def match(request: HttpRequest, pk: int) -> HttpResponse:
    found = match_for(request, pk)
    context = {
        "match": found,
        "job": found.job,
        "tournament": found.job.tournament,
        "title": f"{found.red.team.name} vs {found.blue.team.name}",
        "end": end_words(found.end),
        "tabs": [
            {
                "url": reverse("replays:match", args=[other.pk]),
                "word": f"Match {other.number}",
                "current": other.pk == pk,
            }
            for other in found.job.matches.all()
        ],
        "viewer": _viewer(request, found),
        **section_of(request, found),
    }
    return render(request, "replays/match.html", context)


@gzip_page
@require_safe
@requires(Resource.REPLAY)
def film(request: HttpRequest, pk: int) -> HttpResponseBase:
    """What is seen at each move, as the viewer reads it."""
    return send_film(request, match_for(request, pk).replay_sha256)


@gzip_page
@require_safe
def notes(request: HttpRequest, pk: int, side: str) -> HttpResponseBase:
    """What one team's agents printed, drew and saw at each move; for its own people."""
    found, colour = match_for(request, pk), Side(side)
    require(request.user, Resource.LOGS, _entry(found, colour).team)
    is_first = found.red_is_first == (colour is Side.RED)
    logs = found.job.first_logs if is_first else found.job.second_logs
    return send_notes(request, found.replay_sha256, colour, logs, found.number - 1)


@gzip_page
@require_safe
@requires(Resource.REPLAY)
def proof(request: HttpRequest, pk: int) -> HttpResponseBase:
    found = match_for(request, pk)
    return send_proof(request, found.replay_sha256, [found.red.agent, found.blue.agent])


def _entry(match: Match, side: Side) -> Entry:
    return match.red if side is Side.RED else match.blue


def _viewer(request: HttpRequest, match: Match) -> Viewer:
    teams = {side: _entry(match, side).team for side in Side}
    readable = [side for side in Side if allowed(request.user, Resource.LOGS, teams[side])]
    return Viewer(
        film=reverse("replays:film", args=[match.pk]),
        proof=reverse("replays:proof", args=[match.pk]),
        notes={side: reverse("replays:notes", args=[match.pk, side]) for side in readable},
        own=[side for side in readable if is_member(request.user, teams[side])],
    )
