"""The wasmtime releases that may run the sandbox, all of which count instructions identically.

These releases assign the same cost (fuel) to each instruction. Work that was started with one of
them can therefore continue with another and produces the same results. Stored data always names the
earliest of these releases, `constants.WASMTIME`, to identify the costs.
"""

from __future__ import annotations

from datetime import date
from functools import cache
from importlib.util import find_spec
from pathlib import Path

from pymw_bridge.interpreter.constants import WASMTIME

RELEASE = "51.0.0"
"""The wasmtime release that this version of the project installs."""
SUPPORTED_UNTIL = date(2027, 1, 20)
"""The date until which security fixes for `RELEASE` appear, in its release series or the next."""
_COMPATIBLE_RELEASES = (WASMTIME, RELEASE)


@cache
def installed_release() -> str:
    """Return the version of the installed wasmtime package, or "" if there is none.

    `importlib.metadata` is only the fallback, because importing it slows every match command down.
    """
    spec = find_spec("wasmtime")
    if spec is None or spec.origin is None:
        return ""
    found = [*Path(spec.origin).parents[1].glob("wasmtime-*.dist-info")]
    if len(found) == 1:
        return found[0].stem.removeprefix("wasmtime-")
    from importlib.metadata import distributions

    return next((one.version for one in distributions(name="wasmtime")), "")


def is_compatible(release: str) -> bool:
    """Return True if the wasmtime release's major.minor series uses the expected fuel costs."""
    return _series(release) in map(_series, _COMPATIBLE_RELEASES)


def _series(release: str) -> list[str]:
    return release.split(".")[:2]
