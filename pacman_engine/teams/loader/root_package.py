"""The name of the folder that lay around an upload.

An archive holds what was in that folder, not its name. Yet files import each other by it: if a
``from team.plans import Plan`` finds no ``team``, and ``plans.py`` is there, the folder was `team`.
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

_INIT = "__init__.py"


class WrapperFinder:
    """Finds ``top`` under the name that the files below it have for it."""

    def __init__(self, top: str) -> None:
        self._top = top

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """The folder as a package, if that is its name. Asked when nobody else knows the module."""
        known = path is not None or fullname in COMMON_PACKAGES or not fullname.isidentifier()
        if known or not _is_called(self._top, fullname):
            return None
        init = os.path.join(self._top, _INIT)
        if os.path.exists(init):
            return spec_from_file_location(fullname, init, submodule_search_locations=[self._top])
        spec = ModuleSpec(fullname, None, is_package=True)
        spec.submodule_search_locations = [self._top]
        return spec


def _is_called(top: str, name: str) -> bool:
    """Whether the files import something from ``name``, and all of that is in ``top``.

    Data that was saved at home names its classes by the modules that they were in.
    """
    word = re.compile(rb"\b%s\b" % re.escape(name.encode()))
    wanted = {part for code in sources(top) if word.search(code) for part in _imported(name, code)}
    if not wanted:
        saved = re.compile(rb"%s\.(\w+)" % re.escape(name.encode()))
        data = (content for path, content in contents(top) if not path.endswith(".py"))
        wanted = {part.decode() for content in data for part in saved.findall(content)}
    return bool(wanted) and wanted <= _offered(top)


def _offered(top: str) -> set[str]:
    """What can be imported from the folder: its modules, and all that its __init__.py speaks of."""
    names = {name.removesuffix(".py") for name in os.listdir(top)}
    if _INIT[:-3] in names:
        with open(os.path.join(top, _INIT), encoding="utf-8", errors="replace") as file:
            names |= {"*", *re.findall(r"\w+", file.read())}
    return names


def _imported(package: str, code: bytes) -> Iterator[str]:
    """The names behind the first dot of all that a file imports from a package."""
    try:
        nodes = list(ast.walk(ast.parse(code)))
    except (SyntaxError, ValueError, RecursionError):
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
    """The content of every Python file below ``top``."""
    return (source for _, source in contents(top, ".py"))


def contents(top: str, ending: str = "") -> Iterator[tuple[str, bytes]]:
    """Every file below ``top`` with this ending, by its path from there."""
    for folder, _, names in os.walk(top):
        for name in sorted(names):
            if name.endswith(ending):
                path = os.path.join(folder, name)
                with open(path, "rb") as file:
                    yield os.path.relpath(path, top), file.read()
