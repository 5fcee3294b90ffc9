"""Finding the modules and names that teams take from a course's library, without running code."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from pacman_engine.teams.diagnosis.native_only import is_own
from pacman_engine.teams.library import Library
from pacman_engine.teams.loader.team_folders import INSTALLED
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.import_graph import imported_files, imported_modules
from pacman_engine.teams.upload.strip_literals import source_text, without_literals

_ALIAS = re.compile(r"\b([\w.]++)[ \t]++as[ \t]++(\w++)")
_ATTRIBUTE = re.compile(r"(?<![\w.])(\w++(?:\.\w++)++)")
_MAX_NAMES = 200  # per team
_MAIN = "library-user.py"


def uses_of(teams: Iterable[tuple[str, TeamArchive]], modules: set[str]) -> dict[str, str]:
    """Map each dotted name that is taken from one of the `modules` to the first team that does."""
    uses: dict[str, str] = {}
    for team, archive in teams:
        if shared := {name for name in modules if not is_own(name, archive.files)}:
            paths = imported_files(archive.files, archive.main)
            found = {name for path in paths for name in _names_in(archive.files[path], shared)}
            uses = dict.fromkeys(sorted(found)[:_MAX_NAMES], team) | uses
    return uses


def _names_in(source: bytes, modules: set[str]) -> Iterator[str]:
    text = source_text(source)
    imported = {one for one in imported_modules(text) if one.partition(".")[0] in modules}
    if not imported:
        return
    code = without_literals(text)
    bound = {part: name for name in imported for part in (name, name.rpartition(".")[2])}
    bound |= {alias: bound[name] for name, alias in _ALIAS.findall(code) if name in bound}
    for dotted in set(_ATTRIBUTE.findall(code)):
        first, _, rest = dotted.partition(".")
        if first in bound or first in modules:
            imported.add(f"{bound.get(first, first)}.{rest}")
    for name in imported:
        parts = name.split(".")[:5]
        yield from (".".join(parts[:end]) for end in range(1, len(parts) + 1))


def with_indirect(uses: dict[str, str], library: Library) -> dict[str, str]:
    """Add the modules that the library imports for the teams, even inside a function."""
    files, found = _own_sources(library), dict[str, str]()
    for name in sorted(uses.keys() & module_sources(library).keys()):
        reached = imported_files({**files, _MAIN: f"import {name}".encode()}, _MAIN)
        found |= dict.fromkeys(map(_module_of, reached[1:]), uses[name])
    return found | uses


def module_sources(library: Library) -> dict[str, bytes]:
    """Return the source of each module by its dotted name, except for those in large packages."""
    return {_module_of(path): data for path, data in _own_sources(library).items()}


def _own_sources(library: Library) -> dict[str, bytes]:
    # A large package was installed, and has optional parts that need further packages.
    merged = library.beside({}, _MAIN)
    return {
        path: data
        for path, data in library.files.items()
        if path.endswith(".py") and f"{path.partition('/')[0]}/{INSTALLED}" not in merged
    }


def _module_of(path: str) -> str:
    return path.removesuffix(".py").removesuffix("/__init__").replace("/", ".")
