"""The `doctor` command's import test of the packages in `NATIVE_PACKAGES`."""

from __future__ import annotations

from importlib import metadata
from pathlib import Path
from typing import NamedTuple

from django.core.checks import CheckMessage, Warning

from pacman_engine.teams.diagnosis.common_packages import COMMON_PACKAGES, NEED_THREADS
from pacman_engine.teams.runners.native_packages import PACKAGES, is_installed, packages_folder
from tournament.core.native_packages import import_error
from tournament.core.sandbox_backends import offers_native

_REINSTALL = (
    "Check that all users may read the folder and its files. Otherwise, install the packages again "
    "into an empty folder, with the site's own pip."
)


class Trial(NamedTuple):
    findings: list[CheckMessage]
    lines: list[str]


def trial() -> Trial:
    if not offers_native():  # The status of the backend gives the reason.
        return Trial([], [])
    folder = packages_folder()
    if folder is None:
        return Trial([], [f"native packages: none, not even numpy, because {PACKAGES} is not set"])
    packages, working = _packages(folder), []
    findings = [] if packages else [_empty()]
    for package in packages:
        if package in NEED_THREADS:
            findings.append(_unsupported(package))
        elif reason := import_error(package):
            findings.append(_broken(package, reason, folder))
        else:
            working.append(package)
    return Trial(
        findings, [f"native packages that agents can import: {', '.join(working) or 'none'}"]
    )


def _packages(folder: Path) -> list[str]:
    """Return the packages in `folder` that are in `COMMON_PACKAGES` or were installed by name."""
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


def _broken(package: str, reason: str, folder: Path) -> CheckMessage:
    lacks_backend = package == "keras" and not is_installed("torch", folder)
    advice = "Keras runs on torch here, so install torch too." if lacks_backend else _REINSTALL
    return Warning(
        f"Agents cannot import {package} from {PACKAGES}. {reason}",
        hint=f"{advice} See docs/installation.md.",
        id="tournament.W062",
    )


def _unsupported(package: str) -> CheckMessage:
    return Warning(
        f"{package} is in {PACKAGES}, but agents cannot use it, because it needs threads.",
        hint="Tell your students, and remove the package. Keras works with torch instead. See "
        "docs/installation.md.",
        id="tournament.W063",
    )


def _empty() -> CheckMessage:
    return Warning(
        f"The folder in {PACKAGES} has no packages, or the site cannot read it.",
        hint=f"{_REINSTALL} See docs/installation.md.",
        id="tournament.W064",
    )
