"""Finds the modules that a program needs by following module-level imports recursively."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from pathlib import Path

_IMPORT = re.compile(r"\n(?:from ([\w.]+) import (?:\(([^)]*)\)|([^#\n]*))|import ([^#\n]*))")
Locate = Callable[[str], "Path | None"]


def module_file(root: Path, module: str) -> Path | None:
    """Return the path of a module or of a package's `__init__.py`, or None if there is neither."""
    package, _, name = module.rpartition(".")
    if f"{name}.py" in _names_in(root, package):
        return root / f"{module.replace('.', '/')}.py"
    if name in _names_in(root, package) and "__init__.py" in _names_in(root, module):
        return root / f"{module.replace('.', '/')}/__init__.py"
    return None


@cache
def _names_in(root: Path, package: str) -> frozenset[str]:
    """List a package's folder. Cached, because every command looks up many names in it."""
    folder = os.path.join(root, *package.split("."))
    return frozenset(os.listdir(folder) if os.path.isdir(folder) else ())


def sources(modules: Iterable[str], locate: Locate) -> dict[str, bytes]:
    """Return the source of these modules and of everything they import, for use in a `Recipe`.

    `locate(name)` returns a module's path, or None if the module should be skipped. The keys are
    file paths relative to the import root.
    """
    found: dict[str, bytes] = {}
    waiting, seen = list(modules), set()
    while waiting:
        name = waiting.pop()
        path = None if name in seen else locate(name)
        seen.add(name)
        if path is not None:
            source = path.read_bytes()
            found[f"{name.replace('.', '/')}{'/__init__' * (path.stem == '__init__')}.py"] = source
            waiting += [name.rpartition(".")[0], *_imported_names(source.decode())]
    return dict(sorted(found.items()))


def _imported_names(source: str) -> Iterator[str]:
    """Yield every name in the source's module-level imports that could be a module name."""
    for package, many, some, plain in _IMPORT.findall(f"\n{source}"):
        names = [each.split()[0] for each in (many or some or plain).split(",") if each.strip()]
        yield from (f"{package}.{name}" if package else name for name in names)
        yield package
