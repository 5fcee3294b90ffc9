"""Watching a match of a practice."""

from __future__ import annotations

from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, render
from django.urls import reverse
from django.utils.cache import patch_cache_control
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_safe

from pacman_engine.faults import Side
from tournament.classroom.practice import opponents
from tournament.classroom.practice.models import PracticeMatch
from tournament.core.http.csp import with_sandbox
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource, allowed, is_member, require
from tournament.web.common.access import purpose
from tournament.web.common.match_viewer import Viewer, send_film, send_notes, send_proof

from .views import PRIVATE, visible


@with_sandbox
@require_safe
@purpose(PRIVATE)
def match(request: HttpRequest, pk: int, number: int) -> HttpResponse:
    found = _found(request, pk, number)
    practice, place, logs = found.practice, [pk, number], _logs(found)
    agent, setup = practice.match_at(number - 1)
    opponent = opponents.of_match(practice, setup)
    viewer = Viewer(
        film=reverse("practice:film", args=place),
        proof=reverse("practice:proof", args=place),
        notes={
            side: reverse("practice:notes", args=[*place, side])
            for side, (team, _) in logs.items()
            if allowed(request.user, Resource.LOGS, team)
        },
        own=[side for side, (team, _) in logs.items() if is_member(request.user, team)],
    )
    context = {
        "practice": practice,
        "title": f"{agent} vs {opponent}",
        "board": practice.boards[setup.board][0],
        "setup": setup,
        "viewer": viewer,
    }
    return render(request, "practice/match.html", context)


@gzip_page
@require_safe
def film(request: HttpRequest, pk: int, number: int) -> HttpResponseBase:
    response = send_film(request, _found(request, pk, number).replay_sha256)
    patch_cache_control(response, private=True)
    return response


@gzip_page
@require_safe
def notes(request: HttpRequest, pk: int, number: int, side: str) -> HttpResponseBase:
    found = _found(request, pk, number)
    for one, (team, logs) in _logs(found).items():
        if one == side:
            require(request.user, Resource.LOGS, team)
            return send_notes(request, found.replay_sha256, one, logs, 0)
    raise Http404("There is no debug log for this team in this match.")


@gzip_page
@require_safe
def proof(request: HttpRequest, pk: int, number: int) -> HttpResponseBase:
    found = _found(request, pk, number)
    others = (one.agent for one in opponents.named(found.practice.opponents).values())
    agents = [found.practice.match_at(number - 1)[0], *filter(None, others)]
    return send_proof(request, found.replay_sha256, agents)


def _found(request: HttpRequest, pk: int, number: int) -> PracticeMatch:
    return get_object_or_404(visible(request, pk).matches, number=number)


def _logs(found: PracticeMatch) -> dict[Side, tuple[Team, str]]:
    """By side, whose they are and their name in the store."""
    practice = found.practice
    own = practice.match_at(found.number - 1)[1].side
    logs = {own: (practice.team, found.logs)}
    if practice.partner:
        logs[own.other] = (practice.partner, found.partner_logs)
    return logs
