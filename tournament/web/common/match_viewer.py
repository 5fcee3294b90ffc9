"""The three JSON views that the replay viewer loads: playback, debug log and verification plan.

Tournament, trial and practice matches share these views. Each URL pattern passes a `find`
function, which looks up its kind of match and checks that the visitor may watch the match.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any

from django.http import Http404, HttpRequest, HttpResponse, JsonResponse
from django.http.response import HttpResponseBase
from django.urls import reverse
from django.utils.cache import get_conditional_response, patch_cache_control
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_safe

from pacman_engine.match.log import LogDoc
from pacman_engine.match.playback import (
    DEBUG_LOG_FORMAT,
    PLAYBACK_FORMAT,
    as_json,
    build_debug_log,
    build_playback,
)
from pacman_engine.match.replay import Replay, ReplayError
from pacman_engine.teams.diagnosis.timeout_location import Location
from pacman_engine.teams.faults import Side
from tournament import __version__
from tournament.core.digests import repr_digest
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Team
from tournament.domain.permissions import Resource, allowed, is_member, require
from tournament.results.replays.labels import Labels, labelled_replay
from tournament.results.timeout_locations import log_with_location
from tournament.web.common.match_verification import verification_plan
from tournament.web.guide.hint_links import guide_link


@dataclass(frozen=True)
class StoredLog:
    """The location of a team's log of one match: item `index` of a JSON list in the file store.

    `timeout` is the place where the team timed out, if that was found after the log was stored.
    """

    team: Team
    sha256: str
    index: int = 0
    timeout: Location | None = None

    @property
    def cache_key(self) -> str:
        """A digest that changes whenever the result of `read` changes."""
        inputs = json.dumps([self.sha256, self.index, self.timeout])
        return hashlib.sha256(inputs.encode()).hexdigest()

    def read(self) -> LogDoc:
        return log_with_location(json.loads(store.get(self.sha256))[self.index], self.timeout)


@dataclass(frozen=True)
class WatchableMatch:
    """A tournament, trial or practice match whose replay is in the file store.

    `load_agents` returns the submissions that played. It is a function because only verification
    and debugging need them. If `is_private` is true, shared HTTP caches must not store the match's
    move-by-move JSON. `labels` has the teams' current names.
    """

    replay_sha256: str
    logs: dict[Side, StoredLog]
    load_agents: Callable[[], Sequence[Agent]]
    is_private: bool = False
    labels: Labels = field(default_factory=dict)

    @property
    def cache_key(self) -> str:
        """A value that changes whenever the result of `load_replay` changes."""
        return f"{self.replay_sha256}-{repr_digest(sorted(self.labels.items()))[:16]}"


FindMatch = Callable[..., WatchableMatch]
"""A function that takes the request and the URL's arguments and returns the match."""


@dataclass(frozen=True)
class Viewer:
    """The URLs that `components/viewer.html` needs to show one match to one visitor.

    `debug_log_urls` maps each side (red or blue) to the URL of its log, if the visitor may read
    that log. `editor_urls` maps the same sides to the page that debugs the match in the editor.
    `own_sides` lists the sides on which the visitor's team played.
    """

    playback_url: str
    verification_url: str
    debug_log_urls: dict[Side, str]
    editor_urls: dict[Side, str]
    own_sides: list[Side]


def viewer_for(
    request: HttpRequest, match: WatchableMatch, url_prefix: str, *url_args: int
) -> Viewer:
    """Return the URLs from which the replay viewer loads a match.

    Each URL is built with Django's `reverse` and `url_args`. Its URL name is `url_prefix` plus a
    suffix: "film" for the playback, "proof" for the verification data, "notes" for a team's debug
    log, or "debug" for the editor.
    """
    teams = {side: log.team for side, log in match.logs.items()}
    readable = [side for side, team in teams.items() if allowed(request.user, Resource.LOGS, team)]
    return Viewer(
        playback_url=reverse(f"{url_prefix}film", args=url_args),
        verification_url=reverse(f"{url_prefix}proof", args=url_args),
        debug_log_urls={
            side: reverse(f"{url_prefix}notes", args=[*url_args, side]) for side in readable
        },
        editor_urls={
            side: reverse(f"{url_prefix}debug", args=[*url_args, side]) for side in readable
        },
        own_sides=[side for side, team in teams.items() if is_member(request.user, team)],
    )


@gzip_page
@require_safe
def playback(request: HttpRequest, find: FindMatch, **url_args: Any) -> HttpResponseBase:
    """Send the playback document, which describes the board after each move."""
    match = find(request, **url_args)
    name = f"{match.cache_key}-{PLAYBACK_FORMAT}"
    response = _send_document(request, name, lambda: as_json(build_playback(load_replay(match))))
    if match.is_private:
        patch_cache_control(response, private=True)
    return response


@gzip_page
@require_safe
def debug_log(
    request: HttpRequest, find: FindMatch, side: str, **url_args: Any
) -> HttpResponseBase:
    """Send what a team's agents printed, drew and observed in a match, as JSON.

    Only the team and the staff may read this log.
    """
    match = find(request, **url_args)
    if side not in match.logs:
        raise Http404("There is no debug log for this team in this match.")
    stored = match.logs[Side(side)]
    require(request.user, Resource.LOGS, stored.team)

    def build() -> bytes:
        log = stored.read()
        document = build_debug_log(load_replay(match), Side(side), log)
        if document["fault"] and document["fault"]["hint"]:
            # The link is added here, because the engine has no access to the guide's URLs.
            document["fault"]["more"] = guide_link(log["fault"]["hint"]).url
        return as_json(document)

    name = f"{match.cache_key}-{stored.cache_key}-{side}-{DEBUG_LOG_FORMAT}"
    response = _send_document(request, name, build)
    patch_cache_control(response, private=True, no_store=True)
    return response


@gzip_page
@require_safe
def verification(request: HttpRequest, find: FindMatch, **url_args: Any) -> HttpResponseBase:
    """Send the replay, and the URLs of the files that the visitor's browser needs to verify it."""
    match = find(request, **url_args)
    try:
        response = JsonResponse(
            verification_plan(load_replay(match), match.load_agents(), request.user)
        )
    except ReplayError as error:
        raise Http404(f"This replay cannot be loaded: {error}") from error
    patch_cache_control(response, private=True, no_cache=True)
    return response


def load_replay(match: WatchableMatch) -> Replay:
    """Read a match's replay from the file store. Raises `ReplayError` if it is invalid."""
    return labelled_replay(match.replay_sha256, match.labels)


def _send_document(request: HttpRequest, name: str, build: Callable[[], bytes]) -> HttpResponseBase:
    """Build and send a JSON document, or answer 304 if the browser has the document cached."""
    # The documents contain text, which a release can reword without changing their format.
    etag = f'"{name}-{__version__}"'
    response = get_conditional_response(request, etag)
    if response is None:
        try:
            response = HttpResponse(build(), content_type="application/json")
        except ReplayError as error:
            raise Http404(f"This replay cannot be loaded: {error}") from error
        response["ETag"] = etag
    patch_cache_control(response, no_cache=True)
    return response
