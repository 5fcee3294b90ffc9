"""Finds the modules that a program needs by following module-level imports recursively."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

_IMPORT = re.compile(
    r"^(?:from ([\w.]+) import (?:\(([^)]*)\)|([^#\n]*))|import ([^#\n]*))", re.MULTILINE
)
Locate = Callable[[str], "Path | None"]


def find_imported(modules: Iterable[str], locate: Locate) -> dict[str, Path]:
    """Return the paths of these modules and of everything they import, keyed by module name.

    `locate(name)` returns a module's path, or None if the module should be skipped.
    """
    found: dict[str, Path] = {}
    names = list(modules)
    while names:
        name = names.pop()
        path = None if name in found else locate(name)
        if path is not None:
            found[name] = path
            names += [name.rpartition(".")[0], *_imported_names(path.read_text("utf-8"))]
    return found


def module_file(root: Path, module: str) -> Path | None:
    path = root / module.replace(".", "/")
    return next(filter(Path.is_file, (path.with_suffix(".py"), path / "__init__.py")), None)


def sources(modules: Iterable[str], locate: Locate) -> dict[str, bytes]:
    """Return the source of these modules and of everything they import, for use in a `Recipe`.

    The keys are file paths relative to the import root.
    """
    return {
        f"{name.replace('.', '/')}{'/__init__' * (path.stem == '__init__')}.py": path.read_bytes()
        for name, path in sorted(find_imported(modules, locate).items())
    }


def _imported_names(source: str) -> Iterator[str]:
    """Yield every name in the source's module-level imports that could be a module name."""
    for package, many, some, plain in _IMPORT.findall(source):
        names = [each.split()[0] for each in (many or some or plain).split(",") if each.strip()]
        yield from (f"{package}.{name}" if package else name for name in names)
        yield package
