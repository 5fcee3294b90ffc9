"""The wasmtime releases that may run guests. They all use the same table of fuel costs.

Stored documents identify the table by the first release that used it, `constants.WASMTIME`. Work
that was started with one of these releases can continue with another and produces the same digests.
"""

from __future__ import annotations

from datetime import date

from pymw_bridge.interpreter.constants import WASMTIME

RELEASE = "51.0.0"
"""The wasmtime release that this version of the project installs."""
MENDED_UNTIL = date(2027, 1, 20)
"""The date until which security fixes for `RELEASE` appear, in its release series or the next."""
_SAME_TABLE = (WASMTIME, RELEASE)


def runs_guests(release: str) -> bool:
    """Return True if the wasmtime release's major.minor series uses the expected fuel costs."""
    return _line(release) in map(_line, _SAME_TABLE)


def _line(release: str) -> list[str]:
    return release.split(".")[:2]
