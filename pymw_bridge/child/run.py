"""Runs one task in the current process: finds the function, calls it and packs the outcome."""

from __future__ import annotations

import sys

from pymw_bridge.child.error_info import describe
from pymw_bridge.child.task_keywords import call_with_progress
from pymw_bridge.child.wire import dump_result, loads

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    from pymw_bridge.child.task_keywords import Report
    from pymw_bridge.child.wire import Code


def perform(code: Code, body: bytes, report: Report) -> tuple[Any, ...]:
    """Run a task and return `("ok", pickled value)` or `("error", type, message, traceback, code)`.

    - `code`: a `(kind, target)` pair that identifies the code to run, such as
      `("ref", "module:name")`.
    - `body`: the pickled `(args, kwargs)`. If `kind` is "pickle", the pickled tuple is
      `(callable, args, kwargs)` instead.
    - `report`: the callback that receives the task's progress.

    Every exception from the task, including `SystemExit`, becomes an "error" result.
    """
    try:
        return ("ok", _dispatch(code, body, report))
    except BaseException as error:
        return describe(error)


def perform_function(function: Callable[..., Any], body: bytes, report: Report) -> tuple[Any, ...]:
    """Call `function` with the pickled `(args, kwargs)` in `body`.

    Return `("ok", pickled value)` or `("error", type, message, traceback, code)`.
    """
    try:
        args, kwargs = loads(body)
        return ("ok", dump_result(call_with_progress(function, args, kwargs, report)))
    except BaseException as error:
        return describe(error)


def _dispatch(code: Code, body: bytes, report: Report) -> bytes:
    kind, target = code
    if kind == "ref":
        args, kwargs = loads(body)
        return dump_result(call_with_progress(find_function(target), args, kwargs, report))
    if kind == "pickle":
        function, args, kwargs = loads(body)
        return dump_result(call_with_progress(function, args, kwargs, report))
    if kind == "source":
        from pymw_bridge.child.bundle import Bundle

        return Bundle.load(target).run(body, report)
    return dump_result(_run_script(target, loads(body)[0], report))


_found: dict[str, Callable[..., Any]] = {}


def find_function(target: str) -> Callable[..., Any]:
    """Import and return the object named by "module:dotted.name".

    Raises `ImportError` or `AttributeError` if the object does not exist.
    """
    if target not in _found:
        from importlib import import_module

        module, _, name = target.partition(":")
        found: Any = import_module(module)
        for part in name.split("."):
            found = getattr(found, part)
        _found[target] = found
    return _found[target]


def _run_script(path: str, args: tuple[Any, ...], report: Report) -> Any:
    """Run a script as `__main__`, with `args` as its command-line arguments.

    Return the first value that the script passes to `pymw_emit_result`, or None.
    """
    import runpy

    emitted: list[Any] = []
    names = {"pymw_emit_result": emitted.append, "pymw_set_progress": report, "pymw_input": args}
    before = sys.argv
    sys.argv = [path, *map(str, args)]
    try:
        runpy.run_path(path, init_globals=names, run_name="__main__")
    except SystemExit as end:
        if end.code not in (None, 0):
            raise
    finally:
        sys.argv = before
    return emitted[0] if emitted else None
