"""Where a team finds itself: the folder that it works in, and what it can import from where.

It works in the folder of its main file, as it does at home, and that folder is the first on its
path; yet the modules of the contest and of the library win over files of the same name, unless only
these have what the team wants (see `own_imports`).
"""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Callable, Sequence
from importlib.machinery import ModuleSpec, PathFinder
from types import ModuleType

from pacman_engine.teams.loader import large_literals
from pacman_engine.teams.loader.local_imports import OwnImports
from pacman_engine.teams.loader.pickle_main import SavedByMain
from pacman_engine.teams.loader.root_package import WrapperFinder, sources
from pacman_engine.teams.loader.unused_imports import SparingFinder

Link = Callable[[str, str], None]
_PATH = re.compile(rb"[\"'](?:\./)?((?:[^\"'\n/\\]+[/\\]+)+([^\"'\n/\\]+))[\"']")
_FIRST_PART = re.compile(rb"[\"'](?:\./)?([^\"'/\n]+)")


def settle(top: str, main: str, link: Link) -> None:
    """Make the folder of ``main``, a file below ``top``, the one to work in and to import from.

    ``link(target, path)`` makes a symbolic link. Doing it again changes nothing.
    """
    here = os.path.dirname(os.path.join(top, main))
    os.chdir(here)
    if here in sys.path:
        return
    if here != top:
        _link_what_is_named(top, here, link)
    _link_longer_paths(top, here, link)
    _find_library_first()
    OwnImports(top, os.path.join(top, main)).install()
    large_literals.install(top)
    sys.modules["__main__"] = SavedByMain(top)
    sys.meta_path += [WrapperFinder(top), SparingFinder(top, main)]
    sys.path[:0] = dict.fromkeys((here, top))


def _link_what_is_named(top: str, here: str, link: Link) -> None:
    """Let paths that the team's code gives from the top of the archive lead there from ``here``."""
    named = {name for source in sources(top) for name in _FIRST_PART.findall(source)}
    for name in sorted(os.listdir(top)):
        if os.fsencode(name) in named:
            _link(os.path.join(top, name), os.path.join(here, name), link)


def _link_longer_paths(top: str, here: str, link: Link) -> None:
    """Let paths that begin further up than the archive, or are those of Windows, lead to files."""
    there_are = {os.fsencode(name) for _, _, names in os.walk(top) for name in names}
    named = {found for source in sources(top) for found in _PATH.findall(source)}
    for name in sorted(os.fsdecode(way) for way, last in named if last in there_are):
        name = name.replace("\\\\", "\\")
        parts = [part for part in re.split(r"[/\\]", name) if part]
        path = os.path.join(here, name)
        if ".." in parts or os.path.lexists(path):
            continue
        tails = (os.path.join(*parts[cut:]) for cut in range(len(parts)))
        files = (os.path.join(folder, tail) for tail in tails for folder in (here, top))
        there = next(filter(os.path.isfile, files), "")
        if there:
            os.makedirs(os.path.dirname(path), exist_ok=True)
            link(os.path.relpath(there, os.path.dirname(path)), path)


def _link(there: str, path: str, link: Link) -> None:
    """Let ``path`` lead to ``there``; where both are folders, to all that the first one lacks."""
    if not os.path.lexists(path):
        link(os.path.relpath(there, os.path.dirname(path)), path)
    elif os.path.isdir(there) and os.path.isdir(path):
        for name in sorted(os.listdir(there)):
            _link(os.path.join(there, name), os.path.join(path, name), link)


def _find_library_first() -> None:
    """Before anything of the team is on the path: see `LibraryFinder`."""
    if sys.path:
        finders = sys.meta_path
        place = finders.index(PathFinder) if PathFinder in finders else len(finders)
        finders.insert(place, LibraryFinder(sys.path[:]))


class LibraryFinder:
    """Finds modules on ``path`` before others are looked for, so that no upload replaces them."""

    def __init__(self, path: list[str]) -> None:
        self._path = path

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """The module, if it is no part of a package; a folder without modules is none."""
        spec = PathFinder.find_spec(fullname, self._path) if path is None else None
        return spec if spec is not None and spec.loader is not None else None
