"""Availability of the backends that run agents (`wasm`, `native`, `process`) on this server."""

from __future__ import annotations

import sys
from dataclasses import dataclass

from django.conf import settings

from pacman_engine.runtime.versions import VERSIONS
from pacman_engine.teams.backends import require_backend
from pacman_engine.teams.diagnosis.common_packages import COMMON_PACKAGES
from pacman_engine.teams.diagnosis.native_only import may_use
from pacman_engine.teams.interface import BackendUnavailable
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.errors import InterpreterError
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.wasmtime_versions import RELEASE, SUPPORTED_UNTIL

BUILD_COMMAND = "python -m pacman_engine image build"
_NATIVE_DISABLED = (
    "Running agents natively (outside the WebAssembly sandbox) is disabled on this server. To "
    "enable it, set NATIVE_TRUSTED=1."
)
_LIGHT_ISOLATION_DISABLED = (
    "Running agents without a sandbox is disabled on this server. To enable it, set "
    "ALLOW_LIGHT_ISOLATION=1."
)


@dataclass(frozen=True)
class BackendStatus:
    """Availability of one backend. `missing` says what it lacks, and is empty if it is usable."""

    name: str
    missing: str

    @property
    def complete(self) -> bool:
        return not self.missing


def backend_status(name: str) -> BackendStatus:
    missing = {"wasm": _missing_for_wasm, "native": _missing_for_native}
    return BackendStatus(name, missing.get(name, _missing_for_process)())


def offered_backends() -> list[BackendStatus]:
    """Return the status of each backend that a tournament may use, with the default first.

    `wasm` is always included. `native` is included if NATIVE_TRUSTED is set. `process` (light
    isolation) is included only if it is the site's SANDBOX setting.
    """
    names = ["wasm"]
    if settings.NATIVE_TRUSTED:
        names.append("native")
    if settings.SANDBOX not in names:
        names.append(settings.SANDBOX)
    names.sort(key=lambda name: name != settings.SANDBOX)
    return [backend_status(name) for name in names]


def disallowed_reason(name: str) -> str:
    """Return the reason why the settings forbid the named backend, or "" if they allow it.

    This does not check that the backend is usable. Call it every time agents are about to run,
    because the operator may have withdrawn the permission.
    """
    if name == "wasm":
        return ""
    if name == "native":
        return "" if settings.NATIVE_TRUSTED else _NATIVE_DISABLED
    if name == "process":
        return "" if settings.ALLOW_LIGHT_ISOLATION else _LIGHT_ISOLATION_DISABLED
    return f"Submitted code is not allowed to run on the {name!r} backend."


def offers_native() -> bool:
    return bool(settings.NATIVE_TRUSTED) and backend_status("native").complete


def packages_elsewhere(*, native: bool) -> set[str]:
    """Return the packages that a course's library may import, even if the runtime lacks them."""
    others = {*COMMON_PACKAGES, *sys.stdlib_module_names} if native else set()
    return others | ({"numpy"} if settings.NUMPY else set())


def current_image_or_none(*, numpy: bool = True) -> Image | None:
    """Return the runtime image for new matches, or None. This never builds an image.

    If both exist, `numpy` chooses between the image with numpy and the one without.
    """
    from pacman_engine.numpy_image import newest_image

    try:
        return newest_image(build=False, numpy=numpy)
    except InterpreterError:
        return None


def image_for_team(archive: TeamArchive, library: Library | None = None) -> Image | None:
    """Return the runtime image for a team's new matches, or None if no image has been built.

    There is one image with numpy and one without. The choice ignores other teams' code, so a
    match against an opponent that uses numpy may need a different image.
    """
    return current_image_or_none(numpy=may_use(archive, "numpy", library))


def request_numpy() -> str:
    """Ask a background worker to build the runtime image with numpy.

    Returns the current build step as text, or "" if the image is ready or will not be built.
    """
    from pacman_engine.numpy_image import Phase, want

    found = want() if settings.NUMPY else None
    return found.text if found and found.phase in (Phase.WANTED, Phase.BUILDING) else ""


def missing_numpy() -> str:
    """Return a message that explains why numpy is not ready for agents, or "" if it is ready."""
    from pacman_engine.numpy_image import Phase, standing

    found = standing()
    if found.phase == Phase.READY:
        return ""
    if not settings.NUMPY:
        return "numpy is not available because the site's operator has turned it off."
    if found.phase == Phase.FAILED:
        return f"numpy could not be set up on this server. {found.text}"
    if found.phase == Phase.MISSING:
        return (
            "Agents can import numpy. The first submission that uses numpy takes a few extra "
            "minutes to check, because the server has to set up numpy."
        )
    return f"The server is setting up numpy, which takes a few minutes. Status: {found.text}."


def missing_native_layers() -> list[str]:
    """Return the isolation layers that the `native` backend needs but this machine lacks.

    The NATIVE_TRUSTED setting does not affect the result.
    """
    from pymw_bridge.interpreter.native.isolation_layers import missing_layers

    return list(missing_layers().values())


def status_report() -> list[str]:
    wasm = backend_status("wasm")
    image = current_image_or_none()
    wasm_status = (
        f"available, image {image.sha256[:12]}" if image and wasm.complete else wasm.missing
    )
    layers = missing_native_layers()
    native = f"requires {'; '.join(layers)}" if layers else "supported by this machine"
    if not settings.NATIVE_TRUSTED:
        native += " (turned off because NATIVE_TRUSTED is not set)"
    used = f"backend for checking submissions: {settings.SANDBOX}"
    return [
        f"backend wasm: {wasm_status}",
        f"supported engine versions: {', '.join(VERSIONS)}",
        f"wasmtime {RELEASE}: receives security fixes until {SUPPORTED_UNTIL:%-d %B %Y}; upgrade "
        "the site by then",
        f"numpy: {missing_numpy() or 'available'}",
        f"backend native: {native}",
        used,
    ]


def _missing_for_wasm() -> str:
    lacking = _unavailable("wasm")
    if not lacking and current_image_or_none() is None:
        return f"The runtime image has not been built yet. To build it, run: {BUILD_COMMAND}"
    return lacking


def _missing_for_native() -> str:
    if not settings.NATIVE_TRUSTED:
        return _NATIVE_DISABLED
    layers = missing_native_layers()
    return f"The native backend requires {'; '.join(layers)}." if layers else _unavailable("native")


def _missing_for_process() -> str:
    if not settings.ALLOW_LIGHT_ISOLATION:
        return _LIGHT_ISOLATION_DISABLED
    return _unavailable("process")


def _unavailable(name: str) -> str:
    try:
        require_backend(name)
    except BackendUnavailable as error:
        return str(error)
    return ""
