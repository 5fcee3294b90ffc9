"""Trying a library in the sandbox, so that its faults reach the instructor and not every team."""

from __future__ import annotations

import keyword
import re
from collections.abc import Collection
from typing import TYPE_CHECKING

from pacman_engine.layout import DEFAULT_LAYOUT, load_layout
from pacman_engine.rules import MODERN
from pacman_engine.teams.backends import DEFAULT, opener
from pacman_engine.teams.diagnosis.fault_messages import readable_message
from pacman_engine.teams.interface import (
    BackendUnavailable,
    HostFault,
    MissingModule,
    TeamFault,
    TeamSetup,
)
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.errors import ArchiveError
from pymw_bridge.interpreter.guest_thread import in_guest_thread

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

MIN_IMPORT_SECONDS = 5.0
_MAIN = "library-trial.py"  # No module can have this name.
_MARK = "library-trial imports"
_COMPILE_SECONDS = 30.0
_COMPILER = b"with open('source', 'rb') as file:\n    compile(file.read(), 'source', 'exec')\n"


def try_imports(
    library: Library, image: Image, *, startup: float = 0.0, elsewhere: Collection[str] = ()
) -> list[str]:
    """Import each top-level module once, and return notes for staff. Raises `ArchiveError`.

    The imports may take a third of the game's `startup` limit, or `MIN_IMPORT_SECONDS`.
    `elsewhere` has the packages that teams will have, although `image` may lack them.
    """
    seconds = max(MIN_IMPORT_SECONDS, startup / 3)
    waiting, notes = [name for name in library.modules if not keyword.iskeyword(name)], []
    while waiting:
        lines = (
            f"print({_MARK!r}, {at}, flush=True)\nimport {one}\n" for at, one in enumerate(waiting)
        )
        archive = TeamArchive({_MAIN: "".join(lines).encode()}, _MAIN)
        fault, printed, unused = _load(archive, image, seconds, library)
        if lacking := sorted({one["module"].partition(".")[0] for one in unused} - {*elsewhere}):
            notes.append(
                f"The library imports {', '.join(lacking)}, which the sandbox does not have. A "
                "team forfeits if it uses code that needs them."
            )
        if fault is None:
            break
        marks = map(int, re.findall(rf"{_MARK} (\d{{1,4}})$", printed, re.MULTILINE))
        at = min(max(marks, default=0), len(waiting) - 1)
        if (package := fault.module.partition(".")[0]) not in elsewhere:
            raise ArchiveError("import", _explained(library, waiting[at], fault, seconds))
        notes.append(f"{waiting[at]} could not be tried, because it needs {package}.")
        waiting = waiting[at + 1 :]
    return notes


def compiles_in_sandbox(source: bytes) -> bool:
    """Ask the sandbox, whose memory is limited and whose Python may be newer than this one."""
    from pacman_engine.runtime import ImageError, current_image

    archive = TeamArchive({_MAIN: _COMPILER, "source": source}, _MAIN)
    try:
        return _load(archive, current_image(build=False), _COMPILE_SECONDS)[0] is None
    except (HostFault, BackendUnavailable, ImageError):
        return False


def _load(
    archive: TeamArchive, image: Image, seconds: float, library: Library | None = None
) -> tuple[TeamFault | None, str, tuple[MissingModule, ...]]:
    """Return the fault, the printed text, and the missing imports that no code has used."""
    setup = TeamSetup(True, load_layout(DEFAULT_LAYOUT), MODERN, 1, "library", library=library)
    open_team = opener(DEFAULT, archive, image)

    def load() -> tuple[TeamFault | None, str, tuple[MissingModule, ...]]:
        team = open_team(setup)
        try:
            team.load(seconds)
        except TeamFault as fault:
            return fault, team.output().stdout, ()
        finally:
            team.close()
        return None, "", team.tolerated

    return in_guest_thread(load)


def _explained(library: Library, module: str, fault: TeamFault, seconds: float) -> str:
    if fault.seconds >= seconds:
        return (
            f"The library took over {seconds:g} reference seconds to import, and stopped in "
            f'{module}. If that is a script, put its code under `if __name__ == "__main__":`.'
        )
    frames = [one for one in fault.traceback if one["file"] in library.files]
    where = f" ({frames[-1]['file']}, line {frames[-1]['line']})" if frames else ""
    reason = " ".join(readable_message(fault.message).split())[:300].rstrip(".")
    is_missing = fault.error == "ModuleNotFoundError"
    advice = " Add that package too, if it is pure Python." if is_missing else ""
    return f"`import {module}` fails in the sandbox{where}: {reason}.{advice}"
