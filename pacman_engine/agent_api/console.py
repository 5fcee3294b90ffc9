"""The console and name look-up helpers of the students' `util` module."""

from __future__ import annotations

import sys
from collections.abc import Mapping
from types import ModuleType
from typing import Any, NoReturn, TextIO


def raiseNotDefined() -> NoReturn:
    """Print which method is not implemented and raise `SystemExit(1)`, like the
    Berkeley contest.
    """
    frame = sys._getframe(1)
    name, file = frame.f_code.co_name, frame.f_code.co_filename
    print(f"*** Method not implemented: {name} at line {frame.f_lineno} of {file}")
    sys.exit(1)


def pause() -> None:
    """Wait for the user to press Enter."""
    print("<Press enter/return to continue>")
    input()


def lookup(name: str, namespace: Mapping[str, Any]) -> Any:
    """Return the object called `name` from `namespace` or from a module in it.

    A dotted name is read as `module.attribute`. A plain name is searched for in the namespace and
    in all its modules, and `Exception` is raised unless there is exactly one match.
    """
    module_name, dot, attribute = name.rpartition(".")
    if dot:
        return getattr(namespace[module_name], attribute)
    modules = [value for value in namespace.values() if isinstance(value, ModuleType)]
    found = [getattr(module, name) for module in modules if hasattr(module, name)]
    found += [value for key, value in namespace.items() if key == name]
    if len(found) != 1:
        raise Exception(f"{name} was found {len(found)} times as a method or class")
    return found[0]


class WritableNull:
    """A text stream that discards everything written to it."""

    def write(self, string: str) -> None:
        """Discard the text."""

    def flush(self) -> None:
        """Do nothing, because no text is buffered."""


_muted: list[TextIO] = []


def mutePrint() -> None:
    """Discard standard output until `unmutePrint` is called."""
    if not _muted:
        _muted.append(sys.stdout)
        sys.stdout = WritableNull()


def unmutePrint() -> None:
    """Restore standard output after `mutePrint`."""
    if _muted:
        sys.stdout = _muted.pop()
