"""Which releases of wasmtime run guests: those that charge fuel by one and the same table.

Documents name the table, by the first release that had it: `constants.WASMTIME`. So what began with
one of these releases goes on with another one, and comes to the same digests.
"""

from __future__ import annotations

from datetime import date

from pymw_bridge.interpreter.constants import WASMTIME

RELEASE = "51.0.0"
"""What this version of the project is installed with."""
MENDED_UNTIL = date(2027, 1, 20)
"""Until then holes in it are mended, in releases of the same line or in the next one."""
_SAME_TABLE = (WASMTIME, RELEASE)


def runs_guests(release: str) -> bool:
    """Whether results of this release are comparable: it or its line is known to have the table."""
    return _line(release) in map(_line, _SAME_TABLE)


def _line(release: str) -> list[str]:
    return release.split(".")[:2]
