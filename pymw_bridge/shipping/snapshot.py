"""A function of the running program with the names that it found at one moment."""

from __future__ import annotations

import dis
import types
from collections.abc import Iterable
from functools import lru_cache
from typing import Any

__all__ = ["Moment"]

_GONE = object()


class Moment:
    """Remembers what the names mean that a function, and the functions that it calls, look up.

    Objects are not copied, and names that these functions assign to themselves are left out: in
    its own process, what a task changes stays changed. `extra` are names that may be missing.
    """

    def __init__(self, function: types.FunctionType, extra: dict[str, Any]) -> None:
        self._function = function
        self._names: dict[str, Any] = {}
        assigned: set[str] = set()
        functions = [function]
        for known in functions:
            looked_up, stored = _names_of(known.__code__)
            assigned |= stored
            for name in looked_up - self._names.keys():
                self._names[name] = value = known.__globals__.get(name, extra.get(name, _GONE))
                functions += _functions_in([value], function.__globals__)
            functions += [f for f in _inner(known, function.__globals__) if f not in functions]
        for name in assigned:
            self._names.pop(name, None)

    def function(self) -> types.FunctionType:
        """The function itself while its names mean the same; else one that finds what they did."""
        now = self._function.__globals__
        then = {name: value for name, value in self._names.items() if value is not _GONE}
        if all(now.get(name, _GONE) is value for name, value in then.items()):
            return self._function
        return _Copies({**now, **then}, now).of(self._function)


class _Copies:
    """Functions of a module, made again for other names around them."""

    def __init__(self, names: dict[str, Any], home: dict[str, Any]) -> None:
        self._names = names
        self._home = home
        self._made: dict[int, types.FunctionType] = {}
        for name, value in names.items():
            if _functions_in([value], home):
                names[name] = self.of(value)

    def of(self, function: types.FunctionType) -> types.FunctionType:
        """The copy of a function; of those in its closure, too."""
        if id(function) in self._made:
            return self._made[id(function)]
        cells = tuple(types.CellType() for _ in function.__closure__ or ())
        made = types.FunctionType(
            function.__code__, self._names, function.__name__, function.__defaults__, cells
        )
        self._made[id(function)] = made
        made.__kwdefaults__ = function.__kwdefaults__
        made.__dict__.update(function.__dict__)
        made.__module__, made.__qualname__ = function.__module__, function.__qualname__
        for cell, old in zip(cells, function.__closure__ or (), strict=True):
            for value in _contents([old]):
                cell.cell_contents = self.of(value) if _functions_in([value], self._home) else value
        return made


def _inner(function: types.FunctionType, home: dict[str, Any]) -> list[types.FunctionType]:
    """Functions in a closure: what a decorator was given."""
    return _functions_in(_contents(function.__closure__ or ()), home)


def _contents(cells: Iterable[types.CellType]) -> list[Any]:
    """What cells hold; those that are still empty hold nothing."""
    return [cell.cell_contents for cell in cells if cell != types.CellType()]


def _functions_in(values: Iterable[Any], home: dict[str, Any]) -> list[types.FunctionType]:
    return [v for v in values if isinstance(v, types.FunctionType) and v.__globals__ is home]


@lru_cache
def _names_of(code: types.CodeType) -> tuple[frozenset[str], frozenset[str]]:
    """Names that code looks up around its function, and those that it assigns there."""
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
