"""The text of functions and classes, wherever they were typed."""

from __future__ import annotations

import ast
import contextlib
import inspect
import linecache
import os
import stat
import sys
import textwrap
import threading
import types
from functools import lru_cache
from typing import Any

from pymw_bridge.errors import BadExecutable

__all__ = [
    "definition_of",
    "lambda_in",
    "parsed",
    "place_of",
    "statement_of",
    "text_around",
    "text_of",
    "text_of_module",
]

_PARSING = threading.Lock()  # CPython 3.11 counts the depth of all threads together: SystemError
_COMMAND, _INPUT = "<string>", "<stdin>"  # files of `python -c` and `python < program`, to Python


def text_of(thing: Any) -> str:
    """The source of a function or class; BadExecutable if it has none or needs its surroundings."""
    if not isinstance(thing, types.FunctionType | type):
        raise BadExecutable(
            f"cannot get the source of {thing!r}, because it is neither a function nor a class"
        )
    if thing.__name__ == "<lambda>":
        raise BadExecutable("a lambda cannot be sent to a worker; define a function with def")
    if isinstance(thing, types.FunctionType) and thing.__code__.co_freevars:
        names = ", ".join(thing.__code__.co_freevars)
        raise BadExecutable(
            f"{thing.__qualname__} uses variables of its enclosing function ({names}), which are"
            " not available on a worker; pass them as arguments, or define it at the top level of"
            " a module"
        )
    _remember_program()
    try:
        return textwrap.dedent(inspect.getsource(thing))
    except (OSError, TypeError) as error:
        raise BadExecutable(
            f"the source of {thing.__qualname__} cannot be read ({error}); define it in a file"
        ) from error


def place_of(thing: Any) -> tuple[str, dict[str, Any]]:
    """What its module calls a function or class, and all names of that module."""
    thing = inspect.unwrap(thing)
    homes = [vars(sys.modules[m]) for m in (thing.__module__, "__main__") if m in sys.modules]
    if isinstance(thing, types.FunctionType):
        if thing.__code__.co_freevars:  # what a decorator made, under the name of another function
            for names in homes:
                for name, value in list(names.items()):
                    if value is thing:
                        return name, names
        return thing.__name__, thing.__globals__
    return thing.__name__, homes[0] if homes else {}


def definition_of(thing: Any, place: tuple[str, dict[str, Any]] | None = None) -> str:
    """Text that defines a thing in its place, with its decorators. Raises BadExecutable."""
    thing = inspect.unwrap(thing) if callable(thing) else thing
    try:
        return text_of(thing)
    except BadExecutable:
        if not isinstance(thing, types.FunctionType | type):
            raise
        name, around = place or place_of(thing)
        text = statement_of(name, text_of_module(around))
        if text.startswith("@") or (text and isinstance(thing, type)):  # such as `namedtuple(...)`
            return text
        raise


def text_around(thing: Any) -> str:
    """The text of the file, notebook cell or command that a thing stands in; empty if unknown."""
    _remember_program()
    file = getattr(sys.modules.get(thing.__module__), "__file__", None)
    for part in vars(thing).values() if isinstance(thing, type) else (thing,):
        part = inspect.unwrap(part) if callable(part) else part
        if isinstance(part, types.FunctionType) and part.__module__ == thing.__module__:
            file = part.__code__.co_filename
            break
    return _text_in(file)


def text_of_module(names: dict[str, Any]) -> str:
    """The text of the module with these names; empty if unknown."""
    _remember_program()
    return _text_in(names.get("__file__"))


def _text_in(file: str | None) -> str:
    """Of a file; the program itself may stand in none."""
    return "".join(linecache.getlines(file or (_COMMAND if sys.argv[:1] == ["-c"] else _INPUT)))


def statement_of(name: str, text: str) -> str:
    """The one statement at the top level of a text that gives a name its meaning; else empty."""
    found = _statements(text).get(name, [])
    return found[0] if len(found) == 1 else ""


def lambda_in(function: types.FunctionType) -> ast.Lambda | None:
    """The expression that made a lambda."""
    places = {place for place in function.__code__.co_positions() if place[2] is not None}
    for node in ast.walk(parsed(text_around(function))):
        if isinstance(node, ast.Lambda):
            body = node.body
            if (body.lineno, body.end_lineno, body.col_offset, body.end_col_offset) in places:
                return node
    return None


@lru_cache
def _statements(text: str) -> dict[str, list[str]]:
    """By name, the definitions and assignments of a text that stand in no other."""
    found: dict[str, list[str]] = {}
    for node in parsed(text).body:
        names = []
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            names = [node.name]
        elif isinstance(node, ast.Assign):
            names = [target.id for target in node.targets if isinstance(target, ast.Name)]
        for name in names:
            found.setdefault(name, []).append(ast.unparse(node))
    return found


@lru_cache
def parsed(text: str) -> ast.Module:
    """The statements of a text; none if it is no Python."""
    try:
        with _PARSING:
            return ast.parse(text)
    except SyntaxError:  # a notebook's own commands
        return ast.Module([], [])


def _remember_program() -> None:
    """Let a program that stands in no file of its own be read like any other."""
    if _COMMAND not in linecache.cache and sys.argv[:1] == ["-c"] and "-c" in sys.orig_argv:
        _remember(_COMMAND, sys.orig_argv[sys.orig_argv.index("-c") + 1])
    if _INPUT not in linecache.cache and sys.argv[:1] in ([""], ["-"]):
        with contextlib.suppress(OSError, ValueError):
            status = os.fstat(0)
            if stat.S_ISREG(status.st_mode):  # what came through a pipe is gone
                _remember(_INPUT, os.pread(0, status.st_size, 0).decode())


def _remember(file: str, text: str) -> None:
    linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
