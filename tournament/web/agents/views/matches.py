"""Watching the whole matches of a version, alone or beside those of another one."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, render
from django.urls import reverse
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_safe

from pacman_engine.faults import Side
from pacman_engine.trial_text import outcome, title
from tournament.core.http.csp import with_sandbox
from tournament.domain.agents.models import Agent
from tournament.domain.permissions import Resource, is_member, require
from tournament.web.common.access import purpose
from tournament.web.common.match_viewer import Viewer, send_film, send_notes, send_proof

FOR_THE_TEAM = "Only team members can see a submission's check report, trial matches and code."
_SAME = ("board", "opponent", "side", "seed")


@with_sandbox
@require_safe
@purpose(FOR_THE_TEAM)
def match(request: HttpRequest, pk: int, number: int) -> HttpResponse:
    """One match; with ?beside=VERSION also the same match of another version."""
    agent, found = _found(request, pk, number)
    others = {other.version: other for other in _comparable(agent, found, number)}
    beside = others.get(_version(request))
    shown = [agent] if beside is None else [beside, agent]
    context = {
        "agent": agent,
        "title": title(found),
        "outcome": outcome(found),
        "warnings": found["warnings"],
        "number": number,
        "others": others,
        "beside": beside,
        "viewers": [(one, _viewer(request, one, number)) for one in shown],
    }
    return render(request, "agents/match.html", context)


@gzip_page
@require_safe
def film(request: HttpRequest, pk: int, number: int) -> HttpResponseBase:
    _, found = _found(request, pk, number)
    return send_film(request, found["replay"])


@gzip_page
@require_safe
def notes(request: HttpRequest, pk: int, number: int, side: str) -> HttpResponseBase:
    _, found = _found(request, pk, number)
    if side not in found["logs"]:
        raise Http404("The baseline has no debug log.")
    return send_notes(request, found["replay"], Side(side), found["logs"][side], 0)


@gzip_page
@require_safe
def proof(request: HttpRequest, pk: int, number: int) -> HttpResponseBase:
    agent, found = _found(request, pk, number)
    return send_proof(request, found["replay"], [agent])


def _found(request: HttpRequest, pk: int, number: int) -> tuple[Agent, dict[str, Any]]:
    agent = get_object_or_404(Agent.objects.select_related("team", "trial"), pk=pk)
    require(request.user, Resource.LOGS, agent.team)
    found = _match(agent, number)
    if found is None:
        raise Http404("This match has not been played, or its replay was not saved.")
    return agent, found


def _match(agent: Agent, number: int) -> dict[str, Any] | None:
    """A match of the version's trial, if there is something to watch."""
    trial = getattr(agent, "trial", None)
    matches = trial.report.get("matches", []) if trial is not None else []
    found = matches[number - 1] if 0 < number <= len(matches) else {}
    return found if "replay" in found else None


def _comparable(agent: Agent, found: dict[str, Any], number: int) -> Iterator[Agent]:
    """The team's other versions that played the same match, the latest first."""
    others = agent.team.agents.exclude(pk=agent.pk).select_related("trial")
    for other in others.order_by("-version"):
        theirs = _match(other, number)
        if theirs and all(theirs[name] == found[name] for name in _SAME):
            yield other


def _version(request: HttpRequest) -> int:
    text = request.GET.get("beside", "")
    return int(text) if text.isascii() and text.isdigit() and len(text) < 10 else 0


def _viewer(request: HttpRequest, agent: Agent, number: int) -> Viewer:
    found = _match(agent, number) or {}
    sides = [Side(side) for side in found["logs"]]
    place = [agent.pk, number]
    return Viewer(
        film=reverse("agents:match_film", args=place),
        proof=reverse("agents:match_proof", args=place),
        notes={side: reverse("agents:match_notes", args=[*place, side]) for side in sides},
        own=sides if is_member(request.user, agent.team) else [],
    )
