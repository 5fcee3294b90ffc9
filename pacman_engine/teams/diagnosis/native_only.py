"""Modules that the sandbox lacks and that a native Python may have."""

from __future__ import annotations

import re
import sys
from importlib.machinery import PathFinder

from pacman_engine.teams.diagnosis.common_packages import COMMON_PACKAGES
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.upload.archive import TeamArchive


def native_modules(fault: TeamFault | None, archive: TeamArchive) -> list[str]:
    """The modules for whose sake a team could play natively only; none if it is not about that.

    All that it lacks are modules that are no files of the team, and exist elsewhere: in Python's
    library, among what an operator has installed here, or among the common packages.
    """
    if fault is None or fault.error != "ModuleNotFoundError" or not fault.module:
        return []
    missing = [fault.module, *(each["module"] for each in fault.missing)]
    names = list(dict.fromkeys(module.partition(".")[0] for module in missing))
    return names if all(_is_elsewhere(name, archive) for name in names) else []


def _is_elsewhere(name: str, archive: TeamArchive) -> bool:
    if not name.isidentifier() or _is_own(name, archive):
        return False
    return name in COMMON_PACKAGES or name in sys.stdlib_module_names or _is_installed(name)


def imports(archive: TeamArchive, package: str) -> bool:
    """Whether a file of the team has a line that imports a package, be it needed or not."""
    line = rb"^[ \t]*(?:from[ \t]+|import[ \t]+(?:[^#\n]*,[ \t]*)?)%s\b" % package.encode()
    pattern = re.compile(line, re.MULTILINE)
    return any(pattern.search(data) for name, data in archive.files.items() if name.endswith(".py"))


def may_use(archive: TeamArchive, package: str) -> bool:
    """Whether a file of the team names a package, or is no text: then it may hold its data."""
    files = archive.files.values()
    return any(package.encode() in data or b"\0" in data for data in files)


def _is_own(name: str, archive: TeamArchive) -> bool:
    paths = [f"/{path}" for path in archive.files]
    return any(f"/{name}/" in path or path.endswith(f"/{name}.py") for path in paths)


def _is_installed(name: str) -> bool:
    # Finding a module on the top level runs nothing of it.
    return PathFinder.find_spec(name) is not None
