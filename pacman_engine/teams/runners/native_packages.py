"""Finds the operator's packages for native tournaments, and the modules that a team needs."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Mapping
from importlib.machinery import PathFinder
from pathlib import Path

from pacman_engine.teams.diagnosis.common_packages import COMMON_PACKAGES, NEED_THREADS
from pacman_engine.teams.diagnosis.native_only import is_own
from pacman_engine.teams.interface import BackendUnavailable
from pacman_engine.teams.upload.import_graph import imported_files, requested_modules
from pacman_engine.teams.upload.strip_literals import source_text

PACKAGES = "NATIVE_PACKAGES"
_MAX_IMPORTS = 200
_PICKLED_MODULE = re.compile(rb"(?:%s)\.[\w.]{1,100}" % "|".join(sorted(COMMON_PACKAGES)).encode())
_PICKLE_BYTES = 10_000  # A model's class comes first.


def packages_folder() -> Path | None:
    """Return the `NATIVE_PACKAGES` folder, whose packages jailed agents can import, if set.

    Raises `BackendUnavailable` if the environment variable does not name a folder.
    """
    text = os.environ.get(PACKAGES, "")
    if not text:
        return None
    folder = Path(text).resolve()
    if not folder.is_dir():
        raise BackendUnavailable(
            f"{PACKAGES} is set to {text!r}, which is not a folder. Create the folder with `pip "
            "install --target`, or unset the variable."
        )
    return folder


def modules_to_import(files: Mapping[str, bytes], main: str, folder: Path) -> list[str]:
    """Return the installed modules that a team's code may import, each after its parents.

    The list need not be exact. An omitted module is imported later, and counts towards the team's
    limits.
    """
    sources = [source_text(files[name]) for name in imported_files(files, main)]
    sources += [_imports_of_pickle(data) for data in files.values() if data.startswith(b"\x80")]
    paths = (path for source in sources for path in requested_modules(source))
    names = [path.replace("/", ".") for path in dict.fromkeys(paths) if "/__" not in f"/{path}"]
    packages = {
        name
        for name in names
        if name.isidentifier() and is_installed(name, folder) and not is_own(name, files)
    } - {*NEED_THREADS, *sys.stdlib_module_names}
    return [name for name in names if name.partition(".")[0] in packages][:_MAX_IMPORTS]


def _imports_of_pickle(data: bytes) -> str:
    """Return import statements for the packages that a saved model names, without unpickling it."""
    modules = dict.fromkeys(_PICKLED_MODULE.findall(data[:_PICKLE_BYTES]))
    return "".join(f"import {module.decode()}\n" for module in modules)


def is_installed(package: str, folder: Path) -> bool:
    # Finding a top-level module does not execute any of its code.
    return PathFinder.find_spec(package, [str(folder)]) is not None
