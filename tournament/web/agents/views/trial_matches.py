"""Views for watching a submission's trial matches, alone or beside those of another submission."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.views.decorators.http import require_safe

from pacman_engine.teams.faults import Side
from pacman_engine.trials.text import STOPPED, describe_outcome, match_title
from tournament.core.http.csp import with_sandbox
from tournament.domain.agents.models import Agent
from tournament.domain.permissions import Resource, require
from tournament.results.forfeits import trial_debug_url
from tournament.web.common.access import sign_in_reason
from tournament.web.common.match_viewer import StoredLog, Viewer, WatchableMatch, viewer_for

TEAM_ONLY_REASON = "Only team members can see a submission's check report, trial matches and code."
_COMPARISON_KEYS = ("board", "opponent", "side", "seed")


@with_sandbox
@require_safe
@sign_in_reason(TEAM_ONLY_REASON)
def match(request: HttpRequest, pk: int, number: int) -> HttpResponse:
    """Show the replay of a trial match.

    With `?beside=VERSION`, also show the same match as played by that version of the team's code.
    """
    agent, found = _get_match_or_404(request, pk, number)
    others = {one.version: (one, n) for one, n in _same_match_of_others(agent, found)}
    beside = others.get(_beside_version(request))
    shown = [(agent, number)] if beside is None else [beside, (agent, number)]
    context = {
        "agent": agent,
        "title": match_title(found),
        "outcome": describe_outcome(found),
        "was_stopped": found["end"] == STOPPED,  # the viewer gives every other outcome
        "warnings": [] if found["fault"] else found["warnings"],  # the viewer shows the error
        "debug_url": trial_debug_url(agent.pk, number, found),
        "number": number,
        "others": others,
        "beside": beside and beside[0],
        "viewers": [(one, _viewer(request, one, n)) for one, n in shown],
    }
    return render(request, "agents/match.html", context)


def find(request: HttpRequest, pk: int, number: int) -> WatchableMatch:
    """Look up a trial match for the viewer. Only the team and the staff have access."""
    return _watchable(*_get_match_or_404(request, pk, number))


def _watchable(agent: Agent, match: dict[str, Any]) -> WatchableMatch:
    logs = {Side(side): StoredLog(agent.team, sha256) for side, sha256 in match["logs"].items()}
    return WatchableMatch(match["replay"], logs, lambda: [agent])


def _get_match_or_404(request: HttpRequest, pk: int, number: int) -> tuple[Agent, dict[str, Any]]:
    agent = get_object_or_404(Agent.objects.select_related("team", "trial"), pk=pk)
    require(request.user, Resource.LOGS, agent.team)
    found = _recorded_match(agent, number)
    if found is None:
        raise Http404("This match has not been played, or its replay was not saved.")
    return agent, found


def _recorded_match(agent: Agent, number: int) -> dict[str, Any] | None:
    """Return the report of trial match `number` (counted from 1), or None if it has no replay."""
    trial = getattr(agent, "trial", None)
    matches = trial.report.get("matches", []) if trial is not None else []
    found = matches[number - 1] if 0 < number <= len(matches) else {}
    return found if "replay" in found else None


def _same_match_of_others(agent: Agent, found: dict[str, Any]) -> Iterator[tuple[Agent, int]]:
    """Yield (submission, match number) for the team's other versions that played the same match.

    `found` is the match's report. Its number varies, because trials adapt to earlier results.
    """
    others = agent.team.agents.exclude(pk=agent.pk).exclude(trial=None).select_related("trial")
    for other in others.order_by("-version"):
        for number, one in enumerate(other.trial.report.get("matches", []), 1):
            if "replay" in one and all(one[name] == found[name] for name in _COMPARISON_KEYS):
                yield other, number


def _beside_version(request: HttpRequest) -> int:
    text = request.GET.get("beside", "")
    return int(text) if text.isascii() and text.isdigit() and len(text) < 10 else 0


def _viewer(request: HttpRequest, agent: Agent, number: int) -> Viewer:
    match = _watchable(agent, _recorded_match(agent, number) or {})
    return viewer_for(request, match, "agents:match_", agent.pk, number)
