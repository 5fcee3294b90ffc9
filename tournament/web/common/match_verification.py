"""The data that a browser needs to verify a match.

The browser re-runs the agents if it can obtain their code. Otherwise it only checks the recorded
moves against the rules.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from django.urls import reverse

from pacman_engine.match.evidence import library_of
from pacman_engine.match.replay import Replay
from pacman_engine.match.rerun import unsupported_version_error
from pacman_engine.runtime.versions import METERED_BACKEND
from tournament.core.files.runtime_images import store
from tournament.domain.agents import public_sources
from tournament.domain.agents.models import Agent
from tournament.domain.games.libraries import has_library
from tournament.domain.permissions import Resource, allowed, hidden_courses

if TYPE_CHECKING:
    from tournament.domain.permissions import Person


def verification_plan(replay: Replay, agents: Sequence[Agent], user: Person) -> dict[str, Any]:
    """Return the data that `static/js/play/verify.js` needs to verify a match between `agents`.

    `images` lists the digests of the WebAssembly runtime images to load. The first one runs the
    referee, which applies the rules. `archives` has the URLs of the red and the blue team's code.
    If the agents cannot be re-run, `archives` is empty and `reason` explains why. Otherwise
    `library` is the URL of the match's library, or empty if it had none.
    """
    current_images = public_sources.image_digests()
    rules_only = {"replay": replay, "images": [current_images["plain"]], "archives": []}
    if reason := rerun_blocker(replay):
        return {**rules_only, "reason": reason}
    archives = [_archive_url(sha256, agents, user) for sha256 in replay["evidence"]["archives"]]
    private = [replay[side] for side, url in zip(("red", "blue"), archives, strict=True) if not url]
    if private:
        return {**rules_only, "reason": f"The code of {' and '.join(private)} is not published."}
    library = library_of(replay)
    if library and not any(has_library(agent.team.course_id, library) for agent in agents):
        return {**rules_only, "reason": "The course does not have the library of this match."}
    image = replay["evidence"]["runtime"]["image"]
    images = [image] if image in current_images.values() else [current_images["plain"], image]
    url = reverse("library:archive", args=[library]) if library else ""
    return {"replay": replay, "images": images, "archives": archives, "library": url, "reason": ""}


def rerun_blocker(replay: Replay) -> str:
    """Return the reason why a browser cannot use the match's runtime, or "" if it can."""
    if "evidence" not in replay:
        return "The replay does not record which code and runtime were used."
    runtime = replay["evidence"]["runtime"]
    if runtime["backend"] != METERED_BACKEND:
        return "The match was played outside the sandbox."
    if store().get(runtime["image"]) is None:
        return "The site no longer has the runtime image that the match was played in."
    return unsupported_version_error(replay) or ""


def _archive_url(sha256: str, agents: Sequence[Agent], user: Person) -> str:
    for agent in agents:
        if agent.sha256 == sha256 and allowed(user, Resource.SOURCE, agent.team):
            return reverse("agents:source", args=[agent.pk])
    is_public = public_sources.is_public(sha256, hidden_courses(user))
    return public_sources.download_url(sha256) if is_public else ""
