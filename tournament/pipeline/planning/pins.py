"""What a tournament pins at its start besides its own settings; no upgrade changes it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from pacman_engine import ENGINE_VERSION
from pacman_engine.rules import RULES_VERSION
from tournament.domain.agents.models import Agent, Check
from tournament.domain.tournaments.models import Backend
from tournament.pipeline.submissions.checks import WITHOUT_NUMPY


@dataclass(frozen=True)
class Pins:
    """Fields of a tournament; `image` and `wasmtime` are empty outside the sandbox."""

    image: str = ""
    wasmtime: str = ""
    engine_version: str = ENGINE_VERSION
    rules_version: str = RULES_VERSION


def pins_for(backend: str, agents: Sequence[Agent] = ()) -> Pins:
    """What a tournament of these agents plays with if it starts now.

    Without numpy if none of them has a use for it: matches are the same, and a new volunteer's
    computer has half as much to fetch and to compile. Never builds an image: that takes too long.
    """
    if backend != Backend.WASM:
        return Pins()
    from pacman_engine.numpy_image import newest_image
    from pacman_engine.runtime import WASMTIME_VERSION

    image = newest_image(build=False, numpy=not _without_numpy(agents))
    return Pins(image=image.sha256, wasmtime=WASMTIME_VERSION)


def _without_numpy(agents: Sequence[Agent]) -> bool:
    keys = [agent.pk for agent in agents]
    found = Check.objects.filter(agent__in=keys, **{f"report__{WITHOUT_NUMPY}": True})
    return bool(keys) and found.count() == len(keys)
