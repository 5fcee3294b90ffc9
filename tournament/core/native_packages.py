"""Tests of whether agents can import the packages in `NATIVE_PACKAGES` on this server.

A test team imports the package in the jail. That finds problems that an import outside would miss,
such as files that the jail's user cannot read.
"""

from __future__ import annotations

import hashlib
import os
import time
from contextlib import closing
from math import inf
from pathlib import Path

from pacman_engine.match.game import DEFAULT_GAME
from pacman_engine.teams.backends import opener
from pacman_engine.teams.diagnosis.fault_messages import readable_message
from pacman_engine.teams.interface import BackendUnavailable, HostFault, TeamFault, TeamSetup
from pacman_engine.teams.library import Library
from pacman_engine.teams.runners.native_packages import PACKAGES, modules_to_import, packages_folder
from pacman_engine.teams.upload.archive import TeamArchive

RETRY_SECONDS = 30.0
_MAX_REASON_LENGTH = 400
_tried: dict[tuple[str, str], tuple[str, float]] = {}


def folder_digest() -> str:
    """Return a digest that changes with the package folder's path or list of packages."""
    folder = os.environ.get(PACKAGES, "")
    changed = Path(folder).stat().st_mtime_ns if os.path.isdir(folder) else 0
    return hashlib.sha256(repr((folder, changed)).encode()).hexdigest()[:16]


def packages_of(archive: TeamArchive, library: Library | None) -> list[str]:
    """Return the `NATIVE_PACKAGES` that the team's code may import, except broken ones."""
    folder = packages_folder()
    files = library.beside(archive.files, archive.main) if library else archive.files
    modules = modules_to_import(files, archive.main, folder) if folder else []
    return sorted(name for name in modules if "." not in name and not known_import_error(name))


def known_import_error(package: str) -> str:
    """Return why agents cannot import the package, or "", from a cache if possible.

    A success is cached until the package folder changes.
    """
    key = folder_digest(), package
    reason, valid_until = _tried.get(key, ("", -inf))
    if time.monotonic() >= valid_until:
        reason = import_error(package)
        _tried[key] = reason, time.monotonic() + (RETRY_SECONDS if reason else inf)
    return reason


def import_error(package: str) -> str:
    """Return why an agent cannot import the package, or "" if it can."""
    from pacman_engine.check.layout_selection import layouts_to_try  # slow, and rarely needed

    # The name is used, because a team's unused import may fail.
    archive = TeamArchive({"myTeam.py": f"import {package}\nrepr({package})".encode()}, "myTeam.py")
    setup = TeamSetup(True, layouts_to_try(())[0], DEFAULT_GAME.rules, DEFAULT_GAME.length, "")
    try:
        with closing(opener("native", archive)(setup)) as team:
            team.load(DEFAULT_GAME.limits.startup)
    except (TeamFault, HostFault, BackendUnavailable) as error:
        return " ".join(readable_message(str(error)).split())[:_MAX_REASON_LENGTH]
    return ""
