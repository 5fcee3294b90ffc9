"""Loads bundles: functions and classes that the master has sent to a worker as source code."""

from __future__ import annotations

import sys

from pymw_bridge.child.run import find_function
from pymw_bridge.child.task_keywords import call_with_progress
from pymw_bridge.child.wire import dump_result, loads

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from types import ModuleType
    from typing import Any

    from pymw_bridge.child.task_keywords import Report

_MAX_CACHED_BUNDLES = (
    64  # Limits a worker's cache, because a program may send a new bundle with every task.
)


class Bundle:
    """Source code from the master, loaded as a module and ready to run tasks.

    The file at `path` is a pickled dict with the keys `imports`, `source`, `module`, `name` and
    `values`. `values` is a list of pickles that the source refers to by index. `name` identifies
    the function to call:

    - a name in the module, with dots for a method;
    - "other.module:name" for an imported function;
    - "" if the callable is pickled together with the task's arguments.
    """

    _loaded: dict[str, Bundle] = {}

    def __init__(self, path: str) -> None:
        with open(path, "rb") as file:
            bundle = loads(file.read())
        self._path = f"{path}.py"
        self._source: str = bundle["source"]
        self._module_name: str = bundle["module"]
        self._emitted: list[Any] = []
        self._report: Report = _ignore
        self._module = self._make_module(bundle["imports"], bundle["values"])
        self._function: Callable[..., Any] | None = _find(self._module, bundle["name"])

    @classmethod
    def load(cls, target: str) -> Bundle:
        """Load a bundle (source code that the master has sent), ready to run one task.

        `target` is either the path of the bundle's file, or three NUL-separated fields:

        - the path;
        - a flag that, if not empty, bypasses the cache of loaded bundles;
        - a Python statement that seeds the bundle's random number generators.
        """
        if "\0" not in target:
            return cls._cached(target)
        path, fresh, seeding = target.split("\0")
        bundle = cls(path) if fresh else cls._cached(path)
        exec(seeding, vars(bundle._module))  # noqa: S102 - sent by this worker's master
        return bundle

    @classmethod
    def _cached(cls, path: str) -> Bundle:
        """Load a bundle once per process, which is safe because its name contains its hash."""
        if path not in cls._loaded:
            if len(cls._loaded) >= _MAX_CACHED_BUNDLES:
                del cls._loaded[next(iter(cls._loaded))]
            cls._loaded[path] = cls(path)
        return cls._loaded[path]

    def run(self, body: bytes, report: Report) -> bytes:
        """Call the function with the pickled arguments, and return the pickled result.

        The result is the first value passed to `pymw_emit_result`, or else the return value.
        """
        self._emitted, self._report = [], report
        with _ModuleOverride(self._module_name, self._module):
            *function, args, kwargs = loads(body)
            value = call_with_progress(self._function or function[0], args, kwargs, report)
            return dump_result(self._emitted[0] if self._emitted else value)

    def _make_module(self, imports: str, values: list[bytes]) -> ModuleType:
        module = type(sys)(self._module_name)
        module.__file__ = self._path
        vars(module).update(
            pymw_emit_result=lambda value: self._emitted.append(value),
            pymw_set_progress=lambda ratio: self._report(ratio),
            _pymw_value=lambda number: loads(values[number]),
        )
        # Run the imports before this module replaces the program's own in `sys.modules`.
        exec(imports, vars(module))  # noqa: S102
        with _ModuleOverride(self._module_name, module):
            # The source is the user's program, sent by this worker's master. It deliberately
            # inherits this file's `from __future__ import annotations`, so that annotations may
            # refer to names that were not sent.
            exec(compile(self._source, self._path, "exec"), vars(module))  # noqa: S102
        return module


class _ModuleOverride:
    """Context manager that temporarily puts a module in `sys.modules` under the given name.

    This lets pickle find the classes that the module defines.
    """

    def __init__(self, name: str, module: ModuleType) -> None:
        self._name = name
        self._module = module
        self._before: ModuleType | None = None

    def __enter__(self) -> None:
        self._before = sys.modules.get(self._name)
        sys.modules[self._name] = self._module

    def __exit__(self, *_exc: object) -> None:
        if self._before is None:
            sys.modules.pop(self._name, None)
        else:
            sys.modules[self._name] = self._before


def _ignore(ratio: float) -> None:
    """The progress callback while no task is running."""


def _find(module: ModuleType, name: str) -> Any:
    if not name:
        return None
    if ":" in name:
        return find_function(name)
    found: Any = module
    for part in name.split("."):
        found = getattr(found, part)
    return found
