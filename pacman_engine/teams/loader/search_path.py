"""Set-up of a team's working directory, import path and import hooks.

As on the student's computer, the main file's folder is the working directory and comes first on
`sys.path`. However, standard library and agent API modules take precedence over team files with the
same name, unless the team needs something that only its own file defines (see `local_imports`).
"""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Callable, Sequence
from importlib.machinery import ModuleSpec, PathFinder
from types import ModuleType

from pacman_engine.teams.loader import large_literals
from pacman_engine.teams.loader.local_imports import LocalImporter
from pacman_engine.teams.loader.pickle_main import MainModuleProxy
from pacman_engine.teams.loader.root_package import RootPackageFinder, sources
from pacman_engine.teams.loader.unused_imports import UnusedImportFinder

Link = Callable[[str, str], None]
_PATH = re.compile(rb"[\"'](?:\./)?((?:[^\"'\n/\\]+[/\\]+)+([^\"'\n/\\]+))[\"']")
_FIRST_PART = re.compile(rb"[\"'](?:\./)?([^\"'/\n]+)")
_NOT_RELATIVE_ON_WINDOWS = re.compile(r"[<>:|?*]")  # such as a drive, a URL or a pattern


def enter_team_folder(top: str, main: str, link: Link) -> None:
    """Make the main file's folder the working directory and prepare imports from it. Idempotent.

    `main` is relative to the team's root directory `top`. `link(target, path)` must create a
    symbolic link.
    """
    here = os.path.dirname(os.path.join(top, main))
    os.chdir(here)
    if here in sys.path:
        return
    if here != top:
        _link_top_level_paths(top, here, link)
    _link_longer_paths(top, here, link)
    _find_library_first()
    LocalImporter(top, os.path.join(top, main)).install()
    large_literals.install(top)
    sys.modules["__main__"] = MainModuleProxy(top)
    sys.meta_path += [RootPackageFinder(top), UnusedImportFinder(top, main)]
    sys.path[:0] = dict.fromkeys((here, top))


def _link_top_level_paths(top: str, here: str, link: Link) -> None:
    """Create symlinks so that paths relative to the team's root `top` also work from `here`."""
    named = {name for source in sources(top) for name in _FIRST_PART.findall(source)}
    for name in sorted(os.listdir(top)):
        if os.fsencode(name) in named:
            _link(os.path.join(top, name), os.path.join(here, name), link)


def _link_longer_paths(top: str, here: str, link: Link) -> None:
    """Create symlinks so that paths written for the student's computer work from `here`.

    The paths are taken from string literals in the team's code. A path may use Windows backslashes,
    or start with folders that the upload lacks. For example, `project/weights.json` is linked to
    the team's `weights.json`.
    """
    filenames = {os.fsencode(name) for _, _, names in os.walk(top) for name in names}
    named = {found for source in sources(top) for found in _PATH.findall(source)}
    for name in sorted(os.fsdecode(literal) for literal, last in named if last in filenames):
        name = name.replace("\\\\", "\\")
        parts = [part for part in re.split(r"[/\\]", name) if part]
        path = os.path.join(here, name)
        is_foreign = os.sep == "\\" and _NOT_RELATIVE_ON_WINDOWS.search(name)
        if ".." in parts or is_foreign or os.path.lexists(path):
            continue
        tails = (os.path.join(*parts[cut:]) for cut in range(len(parts)))
        files = (os.path.join(folder, tail) for tail in tails for folder in (here, top))
        target = next(filter(os.path.isfile, files), "")
        if target:
            os.makedirs(os.path.dirname(path), exist_ok=True)
            link(os.path.relpath(target, os.path.dirname(path)), path)


def _link(target: str, path: str, link: Link) -> None:
    """Create a symlink at `path` that points to `target`.

    If `path` and `target` are existing directories, link each entry of `target` that `path` lacks.
    """
    if not os.path.lexists(path):
        link(os.path.relpath(target, os.path.dirname(path)), path)
    elif os.path.isdir(target) and os.path.isdir(path):
        for name in sorted(os.listdir(target)):
            _link(os.path.join(target, name), os.path.join(path, name), link)


def _find_library_first() -> None:
    """Install a `LibraryFinder`. Call this before the team's folders are added to `sys.path`."""
    if sys.path:
        finders = sys.meta_path
        index = finders.index(PathFinder) if PathFinder in finders else len(finders)
        finders.insert(index, LibraryFinder(sys.path[:]))


class LibraryFinder:
    """An import finder that searches `sys.path` as it was before the team's folders were added.

    This prevents a team's file from shadowing a standard library module or an installed package.
    """

    def __init__(self, path: list[str]) -> None:
        self._path = path

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return the spec of a top-level library module, unless it is a namespace package."""
        spec = PathFinder.find_spec(fullname, self._path) if path is None else None
        return spec if spec is not None and spec.loader is not None else None
