"""Where this server can run agents: which backends are complete, and what the others lack."""

from __future__ import annotations

from dataclasses import dataclass

from django.conf import settings

from pacman_engine.teams.backends import require_backend
from pacman_engine.teams.diagnosis.native_only import may_use
from pacman_engine.teams.interface import BackendUnavailable
from pacman_engine.teams.upload.archive import TeamArchive
from pacman_engine.versions import VERSIONS
from pymw_bridge.interpreter.errors import InterpreterError
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.wasmtime_versions import MENDED_UNTIL, RELEASE

BUILD = "python -m pacman_engine image build"
_NOT_TRUSTED = (
    "Running agents natively (outside the WebAssembly sandbox) is disabled on this server. To "
    "enable it, set NATIVE_TRUSTED=1."
)
_NOT_LIGHTLY = (
    "Running agents without a sandbox is disabled on this server. To enable it, set "
    "ALLOW_LIGHT_ISOLATION=1."
)


@dataclass(frozen=True)
class Standing:
    """One backend here: `missing` is a sentence on what it lacks, empty if it is complete."""

    name: str
    missing: str

    @property
    def complete(self) -> bool:
        return not self.missing


def standing(name: str) -> Standing:
    """How a backend stands on this machine."""
    missing = {"wasm": _missing_for_wasm, "native": _missing_for_native}
    return Standing(name, missing.get(name, _missing_for_process)())


def offered() -> list[Standing]:
    """The backends that a tournament can be played in, the default first.

    The sandbox always; native only on a trusted server; light isolation only where the whole site
    was set to it.
    """
    names = ["wasm"]
    if settings.NATIVE_TRUSTED:
        names.append("native")
    if settings.SANDBOX not in names:
        names.append(settings.SANDBOX)
    names.sort(key=lambda name: name != settings.SANDBOX)
    return [standing(name) for name in names]


def not_allowed(name: str) -> str:
    """Why agents may not run in a backend on this server, however complete it is; "" if they may.

    This is asked whenever they are about to: what was allowed once may not be any more.
    """
    if name == "wasm":
        return ""
    if name == "native":
        return "" if settings.NATIVE_TRUSTED else _NOT_TRUSTED
    if name == "process":
        return "" if settings.ALLOW_LIGHT_ISOLATION else _NOT_LIGHTLY
    return f"Submitted code is not allowed to run on the {name!r} backend."


def offers_native() -> bool:
    """True if native tournaments can be played here."""
    return bool(settings.NATIVE_TRUSTED) and standing("native").complete


def current_image_or_none(*, numpy: bool = True) -> Image | None:
    """The image that new matches are played in; `numpy`: see `newest_image`. It builds none."""
    from pacman_engine.numpy_image import newest_image

    try:
        return newest_image(build=False, numpy=numpy)
    except InterpreterError:
        return None


def image_for_team(archive: TeamArchive) -> Image | None:
    """The image that new matches are played in where no other team has a use for numpy."""
    return current_image_or_none(numpy=may_use(archive, "numpy"))


def await_numpy() -> str:
    """Have numpy made ready for somebody who needs it, by a worker of this site.

    Returns the step at which that is; "" if numpy is there or will not be.
    """
    from pacman_engine.numpy_image import Phase, want

    found = want() if settings.NUMPY else None
    return found.text if found and found.phase in (Phase.WANTED, Phase.BUILDING) else ""


def missing_numpy() -> str:
    """Why agents have no numpy here, or not yet, as a sentence; "" if they have."""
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
    """What this machine lacks for the native jail, trusted or not; empty if nothing is missing."""
    from pymw_bridge.interpreter.native.layers import missing_layers

    return list(missing_layers().values())


def lines() -> list[str]:
    """One line for each backend: whether it is complete on this machine, or what it lacks."""
    wasm = standing("wasm")
    image = current_image_or_none()
    words = f"available, image {image.sha256[:12]}" if image and wasm.complete else wasm.missing
    layers = missing_native_layers()
    native = f"requires {'; '.join(layers)}" if layers else "supported by this machine"
    if not settings.NATIVE_TRUSTED:
        native += " (turned off because NATIVE_TRUSTED is not set)"
    used = f"backend for checking submissions: {settings.SANDBOX}"
    return [
        f"backend wasm: {words}",
        f"supported engine versions: {', '.join(VERSIONS)}",
        f"wasmtime {RELEASE}: receives security fixes until {MENDED_UNTIL:%-d %B %Y}; upgrade "
        "the site by then",
        f"numpy: {missing_numpy() or 'available'}",
        f"backend native: {native}",
        used,
    ]


def _missing_for_wasm() -> str:
    lacking = _unavailable("wasm")
    if not lacking and current_image_or_none() is None:
        return f"The runtime image has not been built yet. To build it, run: {BUILD}"
    return lacking


def _missing_for_native() -> str:
    if not settings.NATIVE_TRUSTED:
        return _NOT_TRUSTED
    layers = missing_native_layers()
    return f"The native backend requires {'; '.join(layers)}." if layers else _unavailable("native")


def _missing_for_process() -> str:
    if not settings.ALLOW_LIGHT_ISOLATION:
        return _NOT_LIGHTLY
    return _unavailable("process")


def _unavailable(name: str) -> str:
    try:
        require_backend(name)
    except BackendUnavailable as error:
        return str(error)
    return ""
