"""The replay viewer page for a tournament match, and finding the match for its JSON endpoints."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.views.decorators.http import require_safe

from pacman_engine.teams.faults import Side
from tournament.core.http.csp import with_sandbox
from tournament.domain.permissions import Resource, require
from tournament.domain.tournaments.labels import end_label
from tournament.domain.tournaments.models import Fault, Match
from tournament.pipeline.blockers import is_reproducible
from tournament.results.replays.labels import labels_of
from tournament.results.timeout_locations import timeout_location
from tournament.web.common.access import requires
from tournament.web.common.match_viewer import StoredLog, WatchableMatch, viewer_for
from tournament.web.common.tournament_lookups import get_match, get_match_with_replay
from tournament.web.disputes.views import dispute_context
from tournament.web.tournaments.job_match_cards import MatchCard


@with_sandbox
@require_safe
@requires(Resource.REPLAY)
def match(request: HttpRequest, pk: int) -> HttpResponse:
    found = get_match(request, pk)
    context: dict[str, Any] = {
        "match": found,
        "job": found.job,
        "tournament": found.job.tournament,
        "title": f"{found.red.team.name} vs {found.blue.team.name}",
        **dispute_context(request, found),
    }
    if found.job.pruned_after_days:
        context |= {
            "card": MatchCard(found, is_on_match_page=True),
            "is_reproducible": is_reproducible(found.job),
        }
        return render(request, "replays/pruned_match.html", context)
    context |= {
        "end": end_label(found.end),
        "tabs": [
            {
                "url": reverse("replays:match", args=[other.pk]),
                "word": f"Match {other.number}",
                "current": other.pk == pk,
            }
            for other in found.job.matches.all()
        ],
        "viewer": viewer_for(request, _watchable(found), "replays:", pk),
    }
    return render(request, "replays/match.html", context)


def find(request: HttpRequest, pk: int) -> WatchableMatch:
    """Look up a tournament match for the viewer's JSON endpoints, unless its result is hidden."""
    require(request.user, Resource.REPLAY)
    match = get_match_with_replay(request, pk)
    return _watchable(match, list(match.faults.all()))


def _watchable(match: Match, faults: Sequence[Fault] = ()) -> WatchableMatch:
    job, index = match.job, match.number - 1
    red, blue = match.by_side(job.first_logs, job.second_logs).values()
    logs = {
        Side.RED: StoredLog(match.red.team, red, index, timeout_location(faults, match.red)),
        Side.BLUE: StoredLog(match.blue.team, blue, index, timeout_location(faults, match.blue)),
    }
    return WatchableMatch(
        match.replay_sha256, logs, lambda: match.submissions, labels=labels_of(match)
    )
