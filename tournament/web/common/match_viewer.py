"""What the viewer in the browser gets of a match: its film, and for a team the notes on it."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from django.http import Http404, HttpRequest, HttpResponse, JsonResponse
from django.http.response import HttpResponseBase
from django.utils.cache import get_conditional_response, patch_cache_control

from pacman_engine.faults import Side
from pacman_engine.playback import FILM_FORMAT, NOTES_FORMAT, as_json, film_of, notes_of
from pacman_engine.replay import Replay, ReplayError, parse_replay
from tournament import __version__
from tournament.core.files import store
from tournament.domain.agents.models import Agent
from tournament.web.common.match_verification import plan
from tournament.web.guide.hint_links import place_of


@dataclass(frozen=True)
class Viewer:
    """A match as `components/viewer.html` shows it: where its documents are, and who looks.

    ``notes`` has the address for each side that the visitor may read; ``own`` are the visitor's.
    """

    film: str
    notes: dict[Side, str]
    own: list[Side]
    proof: str = ""


def send_film(request: HttpRequest, replay: str) -> HttpResponseBase:
    """The film of a replay in the store."""
    name = f"{replay}-{FILM_FORMAT}"
    return _send(request, name, lambda: as_json(film_of(_replay(replay))))


def send_notes(
    request: HttpRequest, replay: str, side: Side, logs: str, place: int
) -> HttpResponseBase:
    """The notes that a log comes to: the one at ``place`` of a list of logs in the store."""

    def make() -> bytes:
        log = json.loads(store.get(logs))[place]
        notes = notes_of(_replay(replay), side, log)
        if notes["fault"] and notes["fault"]["hint"]:
            notes["fault"]["more"] = place_of(log["fault"]["hint"]).url  # which only a site has
        return as_json(notes)

    response = _send(request, f"{replay}-{logs}-{place}-{side}-{NOTES_FORMAT}", make)
    patch_cache_control(response, private=True)
    return response


def send_proof(request: HttpRequest, replay: str, agents: Sequence[Agent]) -> HttpResponseBase:
    """How this visitor's browser can prove a replay in the store, a match of these versions."""
    try:
        response = JsonResponse(plan(_replay(replay), agents, request.user))
    except ReplayError as error:
        raise Http404(f"This replay cannot be loaded: {error}") from error
    patch_cache_control(response, private=True, no_cache=True)
    return response


def _replay(name: str) -> Replay:
    return parse_replay(store.get(name))


def _send(request: HttpRequest, name: str, make: Callable[[], bytes]) -> HttpResponseBase:
    """The document of this name, made only for a browser that does not have it yet."""
    # The documents contain text, which a release can reword without changing their format.
    etag = f'"{name}-{__version__}"'
    response = get_conditional_response(request, etag)
    if response is None:
        try:
            response = HttpResponse(make(), content_type="application/json")
        except ReplayError as error:
            raise Http404(f"This replay cannot be loaded: {error}") from error
        response["ETag"] = etag
    patch_cache_control(response, no_cache=True)
    return response
