"""How far a visitor's browser can prove a match: with its agents, or by the rules alone."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from django.urls import reverse

from pacman_engine.fuel import METERED_BACKEND
from pacman_engine.play_again import foreign_version
from pacman_engine.replay import Replay
from pymw_bridge.interpreter.constants import WASMTIME
from tournament.accounts.permissions import Resource, allowed
from tournament.agents.models import Agent
from tournament.files.images import store

from . import selectors

if TYPE_CHECKING:
    from tournament.accounts.permissions import Person


def plan(replay: Replay, agents: Sequence[Agent], user: Person) -> dict[str, Any]:
    """What `static/js/play/prove.js` needs for a match in which these versions played.

    ``images`` begins with that of the referee. ``archives`` are the addresses of red's and blue's;
    there are none for a ``reason``.
    """
    today = selectors.images()
    alone = {"replay": replay, "images": [today["plain"]], "archives": []}
    if reason := _why_not_again(replay):
        return {**alone, "reason": reason}
    archives = [_address(sha256, agents, user) for sha256 in replay["evidence"]["archives"]]
    private = [replay[side] for side, at in zip(("red", "blue"), archives, strict=True) if not at]
    if private:
        return {**alone, "reason": f"The code of {' and '.join(private)} is not published."}
    image = replay["evidence"]["runtime"]["image"]
    images = [image] if image in today.values() else [today["plain"], image]
    return {"replay": replay, "images": images, "archives": archives, "reason": ""}


def _why_not_again(replay: Replay) -> str:
    if "evidence" not in replay:
        return "The replay does not record which code and runtime were used."
    runtime = replay["evidence"]["runtime"]
    if runtime["backend"] != METERED_BACKEND:
        return "The match was played outside the sandbox."
    if runtime["wasmtime"] != WASMTIME or store().get(runtime["image"]) is None:
        return "The site no longer has the runtime image that the match was played in."
    return foreign_version(replay) or ""


def _address(sha256: str, agents: Sequence[Agent], user: Person) -> str:
    for agent in agents:
        if agent.sha256 == sha256 and allowed(user, Resource.SOURCE, agent.team):
            return reverse("agents:source", args=[agent.pk])
    return selectors.address_of(sha256) if selectors.is_public(sha256) else ""
