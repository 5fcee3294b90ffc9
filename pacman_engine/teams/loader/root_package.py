"""Support for imports that use the name of the folder from which an upload was zipped.

The folder's name is lost when the upload is stored, but the team's files may still use that name as
a package. For example, if `from team.plans import Plan` finds no package `team` and the upload
contains `plans.py`, the folder is assumed to have been called `team`.
"""

from __future__ import annotations

import ast
import os
import re
from collections.abc import Iterator, Sequence
from importlib.machinery import ModuleSpec
from importlib.util import spec_from_file_location
from types import ModuleType

from pacman_engine.teams.diagnosis.common_packages import COMMON_PACKAGES
from pacman_engine.teams.loader.team_folders import walk

_INIT = "__init__.py"


class RootPackageFinder:
    """A finder that imports the team's root `top` under the package name that its files use."""

    def __init__(self, top: str) -> None:
        self._top = top

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return a package spec for the root if the team's files refer to it as `fullname`.

        This finder runs only after the standard finders have failed.
        """
        known = path is not None or fullname in COMMON_PACKAGES or not fullname.isidentifier()
        if known or not _is_root_name(self._top, fullname):
            return None
        init = os.path.join(self._top, _INIT)
        if os.path.exists(init):
            return spec_from_file_location(fullname, init, submodule_search_locations=[self._top])
        spec = ModuleSpec(fullname, None, is_package=True)
        spec.submodule_search_locations = [self._top]
        return spec


def _is_root_name(top: str, name: str) -> bool:
    """Return True if the team's files use `name` as the package name of their root directory `top`.

    The Python files must contain at least one import of the form `name.x`, and every such `x` must
    be importable from `top`. If there is no such import, the other files are searched for `name.x`
    instead, because pickles refer to classes by module path.
    """
    word = re.compile(rb"\b%s\b" % re.escape(name.encode()))
    wanted = {part for code in sources(top) if word.search(code) for part in _imported(name, code)}
    if not wanted:
        saved = re.compile(rb"%s\.(\w+)" % re.escape(name.encode()))
        data = (content for path, content in contents(top) if not path.endswith(".py"))
        wanted = {part.decode() for content in data for part in saved.findall(content)}
    return bool(wanted) and wanted <= _importable_names(top)


def _importable_names(top: str) -> set[str]:
    """Return the names that might be importable from the directory `top` as a package.

    These are the names of its files (without `.py`) and subdirectories. Every word in its
    `__init__.py` also counts, because that file may define further names.
    """
    names = {name.removesuffix(".py") for name in os.listdir(top)}
    if _INIT[:-3] in names:
        with open(os.path.join(top, _INIT), encoding="utf-8", errors="replace") as file:
            names |= {"*", *re.findall(r"\w+", file.read())}
    return names


def _imported(package: str, code: bytes) -> Iterator[str]:
    """Yield the name that follows `package.` in each import in the source `code`."""
    try:
        nodes = list(ast.walk(ast.parse(code)))
    except SyntaxError, ValueError, RecursionError:
        return
    for node in nodes:
        names: list[str] = []
        if isinstance(node, ast.Import):
            names = [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom) and not node.level:
            names = [f"{node.module}.{alias.name}" for alias in node.names]
        for name in names:
            first, _, rest = name.partition(".")
            if first == package and rest:
                yield rest.partition(".")[0]


def sources(top: str) -> Iterator[bytes]:
    return (source for _, source in contents(top, ".py"))


def contents(top: str, ending: str = "") -> Iterator[tuple[str, bytes]]:
    """Yield `(relative path, contents)` for each file of the team that ends with `ending`."""
    for folder, names in walk(top):
        for name in sorted(names):
            if name.endswith(ending):
                path = os.path.join(folder, name)
                with open(path, "rb") as file:
                    yield os.path.relpath(path, top), file.read()
