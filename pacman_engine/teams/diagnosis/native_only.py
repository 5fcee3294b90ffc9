"""Detection of submissions that need modules which only a native Python can provide."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterable
from importlib.machinery import PathFinder

from pacman_engine.teams.diagnosis.common_packages import COMMON_PACKAGES, NEED_THREADS
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.library import Library
from pacman_engine.teams.loader.team_folders import INSTALLED
from pacman_engine.teams.upload.archive import TeamArchive
from pacman_engine.teams.upload.import_graph import imported_files


def native_modules(fault: TeamFault | None, archive: TeamArchive) -> list[str]:
    """Return the packages that a team failed to import but that native Python could provide.

    Such a team can play only in native tournaments, not in the WebAssembly sandbox. Return []
    unless all of the following are true:

    - `fault` is a `ModuleNotFoundError`.
    - Every missing package is in the standard library, installed on this machine, or in
      `COMMON_PACKAGES`, and none is in `NEED_THREADS`.
    - No missing package has the name of a Python file or folder in `archive`, or of a module in the
      course's library.
    """
    if fault is None or fault.error != "ModuleNotFoundError" or not fault.module:
        return []
    missing = [fault.module, *(each["module"] for each in fault.missing)]
    names = list(dict.fromkeys(module.partition(".")[0] for module in missing))
    if not set(names).isdisjoint(fault.library_modules):
        return []
    return names if all(_exists_natively(name, archive) for name in names) else []


def _exists_natively(name: str, archive: TeamArchive) -> bool:
    if not name.isidentifier() or name in NEED_THREADS or is_own(name, archive.files):
        return False
    return name in COMMON_PACKAGES or name in sys.stdlib_module_names or _is_installed(name)


def imports(archive: TeamArchive, package: str, library: Library | None = None) -> bool:
    """Return True if the main file, or a file that it can import, imports `package`.

    The import may be unused. Other files, such as a plotting script, do not count. Indented imports
    in a large package of the course's `library` are taken as optional, and do not count either.
    """
    line = rb"^([ \t]*)(?:from[ \t]+|import[ \t]+(?:[^#\n]*,[ \t]*)?)%s\b" % package.encode()
    pattern = re.compile(line, re.MULTILINE)
    files = library.beside(archive.files, archive.main) if library else archive.files
    indents = {name: pattern.findall(data) for name, data in files.items() if name.endswith(".py")}
    large = tuple(name.removesuffix(INSTALLED) for name in files if name.endswith(f"/{INSTALLED}"))
    users = {
        name
        for name, found in indents.items()
        if b"" in found or (found and not name.startswith(large))
    }
    return bool(users) and not users.isdisjoint(imported_files(files, archive.main))


def may_use(archive: TeamArchive, package: str, library: Library | None = None) -> bool:
    """Return True if any file in the archive or the library mentions `package` or is binary.

    A binary file counts because loading it may import the package, as with pickled data.
    """
    files = [*archive.files.values(), *(library.files.values() if library else ())]
    return any(package.encode() in data or b"\0" in data for data in files)


def is_own(name: str, files: Iterable[str]) -> bool:
    paths = [f"/{path}" for path in files]
    return any(f"/{name}/" in path or path.endswith(f"/{name}.py") for path in paths)


def _is_installed(name: str) -> bool:
    # Finding a top-level module does not execute any of its code.
    return PathFinder.find_spec(name) is not None
