"""Which modules a program needs: those that it imports at its top, and what they import there."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

_IMPORT = re.compile(
    r"^(?:from ([\w.]+) import (?:\(([^)]*)\)|([^#\n]*))|import ([^#\n]*))", re.MULTILINE
)
Locate = Callable[[str], "Path | None"]


def imported(modules: Iterable[str], locate: Locate) -> dict[str, Path]:
    """The files of these modules and of all that they need, by the names of the modules.

    ``locate`` says where a module lies, None for one that is not to be looked at.
    """
    found: dict[str, Path] = {}
    names = list(modules)
    while names:
        name = names.pop()
        path = None if name in found else locate(name)
        if path is not None:
            found[name] = path
            names += [name.rpartition(".")[0], *_named_in(path.read_text("utf-8"))]
    return found


def module_file(root: Path, module: str) -> Path | None:
    """The file of a module below an import root, if it lies there."""
    path = root / module.replace(".", "/")
    return next(filter(Path.is_file, (path.with_suffix(".py"), path / "__init__.py")), None)


def sources(modules: Iterable[str], locate: Locate) -> dict[str, bytes]:
    """The same as files of a recipe, by their path below the import root."""
    return {
        f"{name.replace('.', '/')}{'/__init__' * (path.stem == '__init__')}.py": path.read_bytes()
        for name, path in sorted(imported(modules, locate).items())
    }


def _named_in(source: str) -> Iterator[str]:
    """Every name that may be one of a module."""
    for package, many, some, plain in _IMPORT.findall(source):
        names = [each.split()[0] for each in (many or some or plain).split(",") if each.strip()]
        yield from (f"{package}.{name}" if package else name for name in names)
        yield package
