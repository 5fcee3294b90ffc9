"""Retrieval of the source code of functions and classes from files, notebooks, `-c` and stdin."""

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

# CPython 3.11 shares one AST depth counter between threads, so concurrent parsing can raise
# SystemError.
_PARSE_LOCK = threading.Lock()
# The file names that Python uses for `python -c` and `python < program`.
_COMMAND, _INPUT = "<string>", "<stdin>"


def text_of(thing: Any) -> str:
    """Return the source code of a function or class.

    Raise BadExecutable for a lambda, a closure or an object whose source is not available.
    """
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
    _cache_program_source()
    try:
        return textwrap.dedent(inspect.getsource(thing))
    except (OSError, TypeError) as error:
        raise BadExecutable(
            f"the source of {thing.__qualname__} cannot be read ({error}); define it in a file"
        ) from error


def place_of(thing: Any) -> tuple[str, dict[str, Any]]:
    """Return a function's or class's name within its module, and that module's globals."""
    thing = inspect.unwrap(thing)
    namespaces = [vars(sys.modules[m]) for m in (thing.__module__, "__main__") if m in sys.modules]
    if isinstance(thing, types.FunctionType):
        # A decorator's wrapper is bound to the name of the function that it wraps.
        if thing.__code__.co_freevars:
            for names in namespaces:
                for name, value in list(names.items()):
                    if value is thing:
                        return name, names
        return thing.__name__, thing.__globals__
    return thing.__name__, namespaces[0] if namespaces else {}


def definition_of(thing: Any, place: tuple[str, dict[str, Any]] | None = None) -> str:
    """Return the source code that defines a function or class, including its decorators.

    Raise BadExecutable if the source is not available.
    """
    thing = inspect.unwrap(thing) if callable(thing) else thing
    try:
        return text_of(thing)
    except BadExecutable:
        if not isinstance(thing, types.FunctionType | type):
            raise
        name, namespace = place or place_of(thing)
        text = statement_of(name, text_of_module(namespace))
        # A decorated definition, or a class created by a call such as `namedtuple(...)`.
        if text.startswith("@") or (text and isinstance(thing, type)):
            return text
        raise


def text_around(thing: Any) -> str:
    """Return the whole source of the file, notebook cell or command that defines an object.

    Return "" if the source is not available.
    """
    _cache_program_source()
    file = getattr(sys.modules.get(thing.__module__), "__file__", None)
    for part in vars(thing).values() if isinstance(thing, type) else (thing,):
        part = inspect.unwrap(part) if callable(part) else part
        if isinstance(part, types.FunctionType) and part.__module__ == thing.__module__:
            file = part.__code__.co_filename
            break
    return _read_source(file)


def text_of_module(names: dict[str, Any]) -> str:
    """Return the source of the module that has these globals, or "" if it is not available."""
    _cache_program_source()
    return _read_source(names.get("__file__"))


def _read_source(file: str | None) -> str:
    """Return a file's source. For None, return the program from `-c` or standard input."""
    return "".join(linecache.getlines(file or (_COMMAND if sys.argv[:1] == ["-c"] else _INPUT)))


def statement_of(name: str, text: str) -> str:
    """Return the top-level statement that defines `name`, or "" unless there is exactly one."""
    found = _statements(text).get(name, [])
    return found[0] if len(found) == 1 else ""


def lambda_in(function: types.FunctionType) -> ast.Lambda | None:
    """Return the AST node that defines a lambda, or None if it cannot be found."""
    positions = {
        position for position in function.__code__.co_positions() if position[2] is not None
    }
    for node in ast.walk(parsed(text_around(function))):
        if isinstance(node, ast.Lambda):
            body = node.body
            if (body.lineno, body.end_lineno, body.col_offset, body.end_col_offset) in positions:
                return node
    return None


@lru_cache
def _statements(text: str) -> dict[str, list[str]]:
    """Map each name to the top-level definitions and assignments that bind it in the source."""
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
    """Parse source code, with caching. Return an empty module if the syntax is invalid."""
    try:
        with _PARSE_LOCK:
            return ast.parse(text)
    except SyntaxError:  # For example, a notebook's magic commands.
        return ast.Module([], [])


def _cache_program_source() -> None:
    """Add a program given with `-c` or on stdin to `linecache`, so that `inspect` can read it."""
    if _COMMAND not in linecache.cache and sys.argv[:1] == ["-c"] and "-c" in sys.orig_argv:
        _cache_source(_COMMAND, sys.orig_argv[sys.orig_argv.index("-c") + 1])
    if _INPUT not in linecache.cache and sys.argv[:1] in ([""], ["-"]):
        with contextlib.suppress(OSError, ValueError):
            status = os.fstat(0)
            if stat.S_ISREG(status.st_mode):  # Input from a pipe cannot be read again.
                _cache_source(_INPUT, os.pread(0, status.st_size, 0).decode())


def _cache_source(file: str, text: str) -> None:
    linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
