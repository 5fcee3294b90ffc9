"""The `doctor` command's trial of the packages in `NATIVE_PACKAGES`.

Each package is imported by a team in the jail. That finds what an import outside would miss, such
as files that the jail's user cannot read.
"""

from __future__ import annotations

from contextlib import closing
from importlib import metadata
from pathlib import Path
from typing import NamedTuple

from django.core.checks import CheckMessage, Warning

from pacman_engine.check.layout_selection import layouts_to_try
from pacman_engine.match.game import DEFAULT_GAME
from pacman_engine.teams.backends import opener
from pacman_engine.teams.diagnosis.common_packages import COMMON_PACKAGES, NEED_THREADS
from pacman_engine.teams.diagnosis.fault_messages import readable_message
from pacman_engine.teams.interface import BackendUnavailable, HostFault, TeamFault, TeamSetup
from pacman_engine.teams.runners.native_packages import PACKAGES, is_installed, packages_folder
from pacman_engine.teams.upload.archive import TeamArchive
from tournament.core.sandbox_backends import offers_native

_MAX_REASON_LENGTH = 400


class Trial(NamedTuple):
    findings: list[CheckMessage]
    lines: list[str]


def trial() -> Trial:
    if not offers_native():  # The status of the backend gives the reason.
        return Trial([], [])
    folder = packages_folder()
    if folder is None:
        return Trial([], [f"native packages: none, not even numpy, because {PACKAGES} is not set"])
    findings: list[CheckMessage] = []
    working = []
    for package in _packages(folder):
        if package in NEED_THREADS:
            findings.append(_unsupported(package))
        elif reason := _import_error(package):
            findings.append(_broken(package, reason))
        else:
            working.append(package)
    return Trial(
        findings, [f"native packages that agents can import: {', '.join(working) or 'none'}"]
    )


def _packages(folder: Path) -> list[str]:
    """Return the well-known packages and those that pip was asked for, not all dependencies."""
    found = {name for name in COMMON_PACKAGES if is_installed(name, folder)}
    for distribution in metadata.distributions(path=[str(folder)]):
        if distribution.read_text("REQUESTED") is not None:
            names = _top_level_names(distribution)
            found |= set() if names & COMMON_PACKAGES else names
    return sorted(found)


def _top_level_names(distribution: metadata.Distribution) -> set[str]:
    names = {
        path.parts[0].removesuffix(".py")
        for path in distribution.files or ()
        if path.parts[1:] == ("__init__.py",) or (len(path.parts) == 1 and path.suffix == ".py")
    }
    return {name for name in names if name.isidentifier() and not name.startswith("_")}


def _import_error(package: str) -> str:
    # The name is used, because a team's unused import may fail.
    archive = TeamArchive({"myTeam.py": f"import {package}\nrepr({package})".encode()}, "myTeam.py")
    setup = TeamSetup(True, layouts_to_try(())[0], DEFAULT_GAME.rules, DEFAULT_GAME.length, "")
    try:
        with closing(opener("native", archive)(setup)) as team:
            team.load(DEFAULT_GAME.limits.startup)
    except (TeamFault, HostFault, BackendUnavailable) as error:
        return " ".join(readable_message(str(error)).split())[:_MAX_REASON_LENGTH]
    return ""


def _broken(package: str, reason: str) -> CheckMessage:
    return Warning(
        f"Agents cannot import {package} from {PACKAGES}. {reason}",
        hint="Check that all users may read the folder and its files. Otherwise, install the "
        "packages again into an empty folder, with the site's own pip. See docs/installation.md.",
        id="tournament.W062",
    )


def _unsupported(package: str) -> CheckMessage:
    return Warning(
        f"{package} is in {PACKAGES}, but agents cannot use it, because it needs threads.",
        hint="Tell your students, and remove the package. Keras works with torch instead. See "
        "docs/installation.md.",
        id="tournament.W063",
    )
