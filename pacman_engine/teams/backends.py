"""Selection of the backend that runs a team's code, with checks that the backend is available."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING

from pacman_engine.teams.interface import BackendUnavailable, Team, TeamSetup
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pymw_bridge.interpreter.timers import Timer, cpu_timer, wall_timer

if TYPE_CHECKING:
    from pymw_bridge.interpreter.images import Image

Opener = Callable[[TeamSetup], Team]
BACKENDS = ("wasm", "native", "process", "none")
DEFAULT = "wasm"
OPT_IN_VARIABLE = "ALLOW_LIGHT_ISOLATION"


def require_backend(name: str) -> None:
    """Raise `BackendUnavailable`, naming what is missing, if this machine cannot use a backend."""
    if name not in BACKENDS:
        raise BackendUnavailable(f"Unknown backend {name!r}. Choose one of: {', '.join(BACKENDS)}.")
    _REQUIRE.get(name, _require_nothing)()


def _require_nothing() -> None:
    """Do nothing, because the in-process backend has no requirements."""


def _require_wasm() -> None:
    from pymw_bridge.interpreter.wasm import unavailable_reason

    missing = unavailable_reason()
    if missing is not None:
        raise BackendUnavailable(f"The wasm backend is not available: {missing}")


def _require_process() -> None:
    _require_system("process", "a Unix-like system", os.name == "posix")
    if os.environ.get(OPT_IN_VARIABLE) != "1":
        raise BackendUnavailable(
            "The process backend gives only weak isolation, so it is disabled by default. If you "
            f"trust the agents, set the environment variable {OPT_IN_VARIABLE}=1."
        )


def _require_native() -> None:
    _require_system("native", "Linux", sys.platform == "linux")
    from pacman_engine.teams.runners.native import require_native  # Unix only

    require_native()


def _require_system(name: str, system: str, here: bool) -> None:
    if not here:
        raise BackendUnavailable(
            f"The {name} backend needs {system}. To use the default backend (wasm), leave out "
            "--sandbox."
        )


_REQUIRE = {"wasm": _require_wasm, "native": _require_native, "process": _require_process}


def opener(backend: str, archive: TeamArchive, image: Image | None = None) -> Opener:
    """Return a factory that takes a match's `TeamSetup` and starts the team in `archive`.

    `backend` names the environment that runs the team's code. `image` is used only by the `wasm`
    backend. It defaults to this engine's runtime image, which is built if it is missing. Raises
    `BackendUnavailable` if the backend cannot be used.
    """
    require_backend(backend)
    if wasm_image := resolve_image(backend, image):
        from pacman_engine.teams.runners.wasm import WasmOpener

        return WasmOpener(wasm_image, archive)
    team = _team_class(backend)
    return lambda setup: team(archive, setup)


def _team_class(backend: str) -> Callable[[TeamArchive, TeamSetup], Team]:
    """Return the `Team` class for a backend.

    The classes are imported lazily, because process isolation works only on Unix.
    """
    if backend == "none":
        from pacman_engine.teams.runners.inprocess import InProcessTeam

        return InProcessTeam
    from pacman_engine.teams.runners.native import JailedTeam
    from pymw_bridge.interpreter.native.isolation_layers import available_layers

    if backend == "native":
        return JailedTeam
    return partial(JailedTeam, layers=available_layers(), is_native=False)


def resolve_image(backend: str, image: Image | None) -> Image | None:
    """Return `image` or the default runtime image, or None if the backend does not use one."""
    if backend != "wasm":
        return None
    from pacman_engine.runtime import ImageError, current_image

    try:
        return image or current_image()
    except ImageError as error:
        raise BackendUnavailable(f"The wasm backend is not available: {error}") from error


def safety_timer(backend: str) -> Timer:
    """Start a timer for a safety limit around a team's work.

    Sandboxed teams run in this process and never block, so only CPU time counts, and a busy machine
    cannot change their results. Other teams can wait without using this process's CPU time.
    """
    return cpu_timer() if backend == "wasm" else wall_timer()
