"""The replay viewer page for a practice match."""

from __future__ import annotations

from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from pacman_engine.teams.faults import Side
from tournament.classroom.practice import opponents
from tournament.classroom.practice.models import PracticeMatch
from tournament.core.http.csp import with_sandbox
from tournament.domain.agents.models import Agent
from tournament.web.common.access import sign_in_reason
from tournament.web.common.match_viewer import StoredLog, WatchableMatch, viewer_for
from tournament.web.common.missing_file import Pruned

from .match_results import MatchResult
from .views import PRIVATE_MESSAGE, get_visible_practice


@with_sandbox
@require_safe
@sign_in_reason(PRIVATE_MESSAGE)
def match(request: HttpRequest, pk: int, number: int) -> HttpResponse:
    found = get_match(request, pk, number)
    practice = found.practice
    agent, setup = practice.match_at(number - 1)
    opponent = opponents.for_match(practice, setup)
    context: dict[str, Any] = {
        "practice": practice,
        "title": f"{agent} vs {opponent}",
        "board": practice.boards[setup.board][0],
        "setup": setup,
    }
    if practice.pruned_after_days:
        context["result"] = MatchResult(found)
        return render(request, "practice/pruned_match.html", context)
    context["viewer"] = viewer_for(request, _watchable(found), "practice:", pk, number)
    return render(request, "practice/match.html", context)


def find(request: HttpRequest, pk: int, number: int) -> WatchableMatch:
    """Look up a practice match for the viewer's JSON endpoints, if the visitor may see it."""
    found = get_match(request, pk, number)
    if days := found.practice.pruned_after_days:
        raise Pruned(days, found.get_absolute_url())
    return _watchable(found)


def get_match(request: HttpRequest, pk: int, number: int) -> PracticeMatch:
    found = get_visible_practice(request, pk).matches.filter(number=number).first()
    if found is None:
        raise Http404("There is no such match.")
    return found


def stored_logs(match: PracticeMatch, side: Side) -> dict[Side, StoredLog]:
    """Return each team's log, keyed by side. The team that requested the match played `side`."""
    logs = {side: StoredLog(match.practice.team, match.logs)}
    if match.practice.partner:
        logs[side.other] = StoredLog(match.practice.partner, match.partner_logs)
    return logs


def _watchable(match: PracticeMatch) -> WatchableMatch:
    practice = match.practice
    agent, setup = practice.match_at(match.number - 1)
    logs = stored_logs(match, setup.side)

    def load_agents() -> list[Agent]:
        others = (one.agent for one in opponents.by_key(practice.opponents).values())
        return [agent, *filter(None, others)]

    opponent = opponents.for_match(practice, setup)
    labels = {setup.side.value: str(agent), setup.side.other.value: str(opponent)}
    return WatchableMatch(match.replay_sha256, logs, load_agents, is_private=True, labels=labels)
