"""The runtime image and versions that a tournament keeps, even if the site is upgraded."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from pacman_engine import ENGINE_VERSION
from pacman_engine.rules import RULES_VERSION
from pacman_engine.teams.diagnosis.native_only import may_use
from pacman_engine.teams.upload.archive import TeamArchive
from tournament.domain.agents.models import Agent, Check
from tournament.domain.games.libraries import load_library
from tournament.domain.tournaments.models import Backend
from tournament.pipeline.submissions.checks import WITHOUT_NUMPY


@dataclass(frozen=True)
class Pins:
    """The runtime image and versions that a tournament fixes at its start.

    The attributes are named like the `Tournament` fields that store them. `image` and `wasmtime`
    are empty unless the tournament uses the `wasm` backend.
    """

    image: str = ""
    wasmtime: str = ""
    engine_version: str = ENGINE_VERSION
    rules_version: str = RULES_VERSION


def pins_for(backend: str, agents: Sequence[Agent] = (), library: str = "") -> Pins:
    """Return the runtime image and versions for a tournament of these submissions that starts now.

    If neither they nor the `library` use numpy, choose the image without numpy. The matches are the
    same, and a new volunteer host has half as much to download and compile. This function never
    builds an image, because that takes too long.
    """
    if backend != Backend.WASM:
        return Pins()
    from pacman_engine.numpy_image import newest_image
    from pacman_engine.runtime import WASMTIME_VERSION

    image = newest_image(build=False, numpy=not _without_numpy(agents) or _may_use_numpy(library))
    return Pins(image=image.sha256, wasmtime=WASMTIME_VERSION)


def _without_numpy(agents: Sequence[Agent]) -> bool:
    keys = [agent.pk for agent in agents]
    found = Check.objects.filter(agent__in=keys, **{f"report__{WITHOUT_NUMPY}": True})
    return bool(keys) and found.count() == len(keys)


def _may_use_numpy(library: str) -> bool:
    return may_use(TeamArchive({"team.py": b""}, "team.py"), "numpy", load_library(library))
