"""Snapshots of a function's globals, for tasks that run in the master's own process."""

from __future__ import annotations

import dis
import types
from collections.abc import Iterable
from functools import lru_cache
from typing import Any

__all__ = ["Snapshot"]

_MISSING = object()


class Snapshot:
    """The values that a function's globals had at one point in time.

    The snapshot also covers the globals of functions that the function calls. `extra` supplies
    values for names that the function's module might not define.

    A task that runs with the snapshot can still change the program's state:

    - The snapshot holds references instead of copies, so changes to an object persist.
    - Globals that the functions assign to are not recorded, so the snapshot never resets them.
    """

    def __init__(self, function: types.FunctionType, extra: dict[str, Any]) -> None:
        self._function = function
        self._names: dict[str, Any] = {}
        assigned: set[str] = set()
        functions = [function]
        for known in functions:
            looked_up, stored = _global_names(known.__code__)
            assigned |= stored
            for name in looked_up - self._names.keys():
                self._names[name] = value = known.__globals__.get(name, extra.get(name, _MISSING))
                functions += _functions_in([value], function.__globals__)
            functions += [
                f for f in _closure_functions(known, function.__globals__) if f not in functions
            ]
        for name in assigned:
            self._names.pop(name, None)

    def function(self) -> types.FunctionType:
        """Return the function, bound to the recorded values of its globals.

        The function is copied only if a global has been rebound since the snapshot.
        """
        now = self._function.__globals__
        then = {name: value for name, value in self._names.items() if value is not _MISSING}
        if all(now.get(name, _MISSING) is value for name, value in then.items()):
            return self._function
        return _FunctionCopier({**now, **then}, now).of(self._function)


class _FunctionCopier:
    """Copies a module's functions so that they use a different globals dict."""

    def __init__(self, names: dict[str, Any], module_globals: dict[str, Any]) -> None:
        self._names = names
        self._module_globals = module_globals
        self._copies: dict[int, types.FunctionType] = {}
        for name, value in names.items():
            if _functions_in([value], module_globals):
                names[name] = self.of(value)

    def of(self, function: types.FunctionType) -> types.FunctionType:
        """Return a copy of the function that uses this copier's globals dict.

        Functions from the same module that are in its closure are copied too.
        """
        if id(function) in self._copies:
            return self._copies[id(function)]
        cells = tuple(types.CellType() for _ in function.__closure__ or ())
        clone = types.FunctionType(
            function.__code__, self._names, function.__name__, function.__defaults__, cells
        )
        self._copies[id(function)] = clone
        clone.__kwdefaults__ = function.__kwdefaults__
        clone.__dict__.update(function.__dict__)
        clone.__module__, clone.__qualname__ = function.__module__, function.__qualname__
        for cell, old in zip(cells, function.__closure__ or (), strict=True):
            for value in _cell_values([old]):
                cell.cell_contents = (
                    self.of(value) if _functions_in([value], self._module_globals) else value
                )
        return clone


def _closure_functions(
    function: types.FunctionType, module_globals: dict[str, Any]
) -> list[types.FunctionType]:
    return _functions_in(_cell_values(function.__closure__ or ()), module_globals)


def _cell_values(cells: Iterable[types.CellType]) -> list[Any]:
    return [cell.cell_contents for cell in cells if cell != types.CellType()]


def _functions_in(
    values: Iterable[Any], module_globals: dict[str, Any]
) -> list[types.FunctionType]:
    return [
        v for v in values if isinstance(v, types.FunctionType) and v.__globals__ is module_globals
    ]


@lru_cache
def _global_names(code: types.CodeType) -> tuple[frozenset[str], frozenset[str]]:
    """Return the global names that the code reads, and the global names that it assigns."""
    looked_up, stored = set(), set()
    codes = [code]
    for part in codes:
        for step in dis.get_instructions(part):
            if step.opname in ("LOAD_GLOBAL", "LOAD_NAME"):
                looked_up.add(step.argval)
            elif step.opname in ("STORE_GLOBAL", "DELETE_GLOBAL"):
                stored.add(step.argval)
        codes += [constant for constant in part.co_consts if isinstance(constant, types.CodeType)]
    return frozenset(looked_up), frozenset(stored)
