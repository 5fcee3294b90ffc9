"""The hint for a path that differs from one of the team's files only in its capitals.

Such a path works on Windows and macOS, so its author has no reason to suspect it.
"""

from __future__ import annotations

import posixpath
import re
from pathlib import PurePosixPath

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.interface import TeamFault

_MISSING_PATH = re.compile(
    r"""FileNotFoundError: (?:\[\w+ \d+\] [^'"]*(['"])(?P<quoted>.+?)\1"""
    r"|(?P<from_numpy>.+) not found\.$)"
)
_DRIVE = re.compile(r"[A-Za-z]:")


def capitals_hint(fault: TeamFault) -> Hint | None:
    """Return a hint if a missing path matches a team's file except for case, or else None.

    As in the loader, the path may have backslashes and extra leading folders.
    """
    found = _MISSING_PATH.match(fault.message)
    path = (found["quoted"] or found["from_numpy"]) if found else ""
    if not path or _DRIVE.match(path):
        return None
    here = posixpath.dirname(fault.main)
    folders = {str(folder) for name in fault.files for folder in PurePosixPath(name).parents}
    existing = {name.lower(): name for name in (*sorted(folders - {"."}), *fault.files)}
    parts = [part for part in re.split(r"[/\\]", path) if part not in ("", ".")]
    tails = ("/".join(parts[cut:]) for cut in range(len(parts)))
    for tail, folder in ((tail, folder) for tail in tails for folder in (here, "")):
        if name := existing.get(posixpath.join(folder, tail).lower()):
            return None if name.endswith(tail) else _hint(posixpath.relpath(f"/{name}", f"/{here}"))
    return None


def _hint(path: str) -> Hint:
    return Hint(
        HintCode.FILE_NOT_FOUND,
        f"The capital letters in this path differ from those in your zip. Write {path!r}. Windows "
        "and macOS ignore the difference, but it matters where your agent runs.",
    )
