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
import types
from functools import lru_cache
from typing import Any

from pymw_bridge.errors import BadExecutable

__all__ = [
    "definition_of",
    "definition_site",
    "enclosing_source",
    "find_lambda",
    "module_source",
    "parse_source",
    "source_of",
    "statement_of",
]

# The file names that Python uses for `python -c` and `python < program`.
_COMMAND, _INPUT = "<string>", "<stdin>"


def source_of(obj: Any) -> str:
    """Return the source code of a function or class.

    Raise BadExecutable for a lambda, a closure or an object whose source is not available.
    """
    if not isinstance(obj, types.FunctionType | type):
        raise BadExecutable(
            f"cannot get the source of {obj!r}, because it is neither a function nor a class"
        )
    if obj.__name__ == "<lambda>":
        raise BadExecutable("a lambda cannot be sent to a worker; define a function with def")
    if isinstance(obj, types.FunctionType) and obj.__code__.co_freevars:
        names = ", ".join(obj.__code__.co_freevars)
        raise BadExecutable(
            f"{obj.__qualname__} uses variables of its enclosing function ({names}), which are"
            " not available on a worker; pass them as arguments, or define it at the top level of"
            " a module"
        )
    _cache_program_source()
    try:
        return textwrap.dedent(inspect.getsource(obj))
    except (OSError, TypeError) as error:
        raise BadExecutable(
            f"the source of {obj.__qualname__} cannot be read ({error}); define it in a file"
        ) from error


def definition_site(obj: Any) -> tuple[str, dict[str, Any]]:
    """Return a function's or class's name within its module, and that module's globals."""
    obj = inspect.unwrap(obj)
    namespaces = [vars(sys.modules[m]) for m in (obj.__module__, "__main__") if m in sys.modules]
    if isinstance(obj, types.FunctionType):
        # A decorator's wrapper is bound to the name of the function that it wraps.
        if obj.__code__.co_freevars:
            for names in namespaces:
                for name, value in list(names.items()):
                    if value is obj:
                        return name, names
        return obj.__name__, obj.__globals__
    return obj.__name__, namespaces[0] if namespaces else {}


def definition_of(obj: Any, site: tuple[str, dict[str, Any]] | None = None) -> str:
    """Return a function's or class's source with its decorators, or raise BadExecutable."""
    obj = inspect.unwrap(obj) if callable(obj) else obj
    try:
        return source_of(obj)
    except BadExecutable:
        if not isinstance(obj, types.FunctionType | type):
            raise
        name, namespace = site or definition_site(obj)
        text = statement_of(name, module_source(namespace))
        # A decorated definition, or a class created by a call such as `namedtuple(...)`.
        if text.startswith("@") or (text and isinstance(obj, type)):
            return text
        raise


def enclosing_source(obj: Any) -> str:
    """Return the source of the file, notebook cell or command that defines an object, or ""."""
    _cache_program_source()
    file = getattr(sys.modules.get(obj.__module__), "__file__", None)
    for part in vars(obj).values() if isinstance(obj, type) else (obj,):
        part = inspect.unwrap(part) if callable(part) else part
        if isinstance(part, types.FunctionType) and part.__module__ == obj.__module__:
            file = part.__code__.co_filename
            break
    return _read_source(file)


def module_source(names: dict[str, Any]) -> str:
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


def find_lambda(function: types.FunctionType) -> ast.Lambda | None:
    """Return the AST node that defines a lambda, or None if it cannot be found."""
    positions = {
        position for position in function.__code__.co_positions() if position[2] is not None
    }
    for node in ast.walk(parse_source(enclosing_source(function))):
        if isinstance(node, ast.Lambda):
            body = node.body
            if (body.lineno, body.end_lineno, body.col_offset, body.end_col_offset) in positions:
                return node
    return None


@lru_cache
def _statements(text: str) -> dict[str, list[str]]:
    """Map each name to the top-level definitions and assignments that bind it in the source."""
    found: dict[str, list[str]] = {}
    for node in parse_source(text).body:
        names = []
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            names = [node.name]
        elif isinstance(node, ast.Assign):
            names = [target.id for target in node.targets if isinstance(target, ast.Name)]
        for name in names:
            found.setdefault(name, []).append(ast.unparse(node))
    return found


@lru_cache
def parse_source(text: str) -> ast.Module:
    """Parse source code, with caching. Return an empty module if the syntax is invalid."""
    try:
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
