"""Endpoints for a submission's trial matches."""

from __future__ import annotations

from typing import Any

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from ninja import Field, Router, Schema

from pacman_engine.teams.faults import Side
from tournament.domain.permissions import Resource, allowed, is_member
from tournament.web.agents.views.trial_matches import find
from tournament.web.api.access import BearerToken
from tournament.web.api.match_documents import MatchLogs, MatchReplay, match_logs, replay_response
from tournament.web.api.schemas import absolute_url

router = Router(tags=["Submissions"])
_MATCH = "/submissions/{int:id}/matches/{int:number}"
_SIGNED_IN = BearerToken(Resource.ACCOUNT)


class RecordedTrialMatch(Schema):
    """A trial match that has a replay. The check report has its result."""

    number: int
    url: str
    own_sides: list[Side] = Field(description="The sides on which your team played.")
    readable_logs: list[Side] = Field(description="The sides whose logs you can read.")


@router.get(_MATCH, auth=_SIGNED_IN, response=RecordedTrialMatch)
def get_trial_match(request: HttpRequest, id: int, number: int) -> RecordedTrialMatch:
    """Return a trial match, counted from 1. Only the submission's team and the staff can see it."""
    logs, user = find(request, id, number).logs.items(), request.user
    return RecordedTrialMatch(
        number=number,
        url=absolute_url(reverse("agents:match", args=[id, number])),
        own_sides=[side for side, log in logs if is_member(user, log.team)],
        readable_logs=[side for side, log in logs if allowed(user, Resource.LOGS, log.team)],
    )


@router.get(f"{_MATCH}/replay", auth=_SIGNED_IN, response=MatchReplay)
def get_trial_replay(request: HttpRequest, id: int, number: int) -> HttpResponse:
    """Return a trial match's replay. Only the submission's team and the staff can see it."""
    return replay_response(find(request, id, number))


@router.get(f"{_MATCH}/logs/{{side}}", auth=_SIGNED_IN, response=MatchLogs)
def get_trial_logs(request: HttpRequest, id: int, number: int, side: Side) -> dict[str, Any]:
    """Return the team's output, error and debug drawings. The opponent's log is not stored."""
    return match_logs(request, find(request, id, number), side)
