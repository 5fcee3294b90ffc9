"""Conversion of values to Python expressions, for workers that cannot or must not unpickle them."""

from __future__ import annotations

import copyreg
import math
import random
import sys
import threading
import types
from collections.abc import Callable, Iterable
from typing import Any

from pymw_bridge.child.lock_pickling import LOCKS, PROCESS_BOUND
from pymw_bridge.shipping.rng_streams import is_rng, is_seeded_rng_collection

__all__ = ["REBUILD_HELPER_SOURCE", "ExpressionWriter", "Unsendable"]

REBUILD_HELPER_SOURCE = '''
_pymw_shared = {}

def _pymw_made(make, args, state=None, items=(), pairs=()):
    """Rebuild an object from the parts that `object.__reduce_ex__` returned."""
    made = make(*args)
    if state is not None and hasattr(made, "__setstate__"):
        made.__setstate__(state)
    elif state is not None:
        plain, slots = state if isinstance(state, tuple) and len(state) == 2 else (state, None)
        if plain:
            made.__dict__.update(plain)
        for name, value in (slots or {}).items():
            setattr(made, name, value)
    for item in items:
        made.append(item)
    for key, value in pairs:
        made[key] = value
    return made
'''.strip()
"""Source code of the helpers that a worker needs to evaluate the expressions from
`ExpressionWriter`.
"""

_REPR_TYPES = (type(None), bool, int, str, bytes, type(...), type(NotImplemented))
_NAMED_TYPES = (type, types.FunctionType, types.ModuleType)
_MAX_DECIMAL_BITS = 10_000  # Integers with more bits than this are written in hex.


class Unsendable(ValueError):
    """A value cannot be written as a Python expression. The message gives the reason."""


class ExpressionWriter:
    """Converts values to Python expressions for the source code that is sent to a worker.

    The constructor takes two callbacks. `refer` returns an expression for a function, class or
    module. `is_importable` returns True if the worker can import an object.

    The attribute `generators` collects the random number generators that must be reseeded for each
    task. Each generator has an integer key. The generated code stores the worker's copy under the
    same key in a dict named `_pymw_shared`.
    """

    def __init__(self, refer: Callable[[Any], str], is_importable: Callable[[Any], bool]) -> None:
        self.generators: dict[int, Any] = {}
        self._refer = refer
        self._is_importable = is_importable
        self._ancestors: list[int] = []
        self._shared: dict[int, tuple[int, Any]] = {}
        self._keep_rng_state = False

    def expression(self, value: Any) -> str:
        """Return an expression that evaluates to `value`. Raise Unsendable if there is none."""
        # This method is re-entrant, because `refer` may write further values.
        before = self._ancestors, self._keep_rng_state
        self._ancestors, self._keep_rng_state = [], False
        try:
            return self._write(value)
        finally:
            self._ancestors, self._keep_rng_state = before

    def _write(self, value: Any) -> str:
        if type(value) is int and value.bit_length() > _MAX_DECIMAL_BITS:
            return hex(value)  # Python limits the length of decimal integer strings.
        if type(value) in _REPR_TYPES:
            return repr(value)
        if isinstance(value, _NAMED_TYPES):
            return self._refer(value)
        if id(value) in self._ancestors:
            raise Unsendable("it contains itself")
        self._ancestors.append(id(value))
        before, generator = self._keep_rng_state, is_rng(value)
        self._keep_rng_state |= generator or is_seeded_rng_collection(value)
        text = self._compound(value)
        self._keep_rng_state = before
        self._ancestors.pop()
        if generator and not before:
            self.generators[self._key(value)] = value
        if generator or type(value) in LOCKS:  # All references must share one object.
            return f"_pymw_shared.setdefault({self._key(value)}, {text})"
        return text

    def _key(self, value: Any) -> int:
        return self._shared.setdefault(id(value), (len(self._shared), value))[0]

    def _compound(self, value: Any) -> str:
        kind = type(value)
        if kind is float:
            return repr(value) if math.isfinite(value) else f"float({str(value)!r})"
        if kind is tuple:
            return f"({self._write_items(value)}{',' if len(value) == 1 else ''})"
        if kind is list:
            return f"[{self._write_items(value)}]"
        if kind is dict:
            pairs = (f"{self._write(key)}: {self._write(item)}" for key, item in value.items())
            return f"{{{', '.join(pairs)}}}"
        if kind in (set, frozenset):
            return f"{kind.__name__}([{', '.join(sorted(map(self._write, value)))}])"
        if callable(value) and self._is_importable(value):
            return self._refer(value)
        return self._recreate(value) or self._reduce(value)

    def _recreate(self, value: Any) -> str:
        """Return an expression that recreates a process-specific object, such as a lock or stdout.

        Return "" for ordinary values. Raise Unsendable if the object has no equivalent on a worker.
        """
        kind = type(value)
        if isinstance(value, PROCESS_BOUND):
            raise Unsendable(f"a {kind.__name__} works only in the process that created it")
        if kind in LOCKS:
            return f"_pymw_made({self._refer(threading)}.{LOCKS[kind]}, ())"
        if kind is threading.Condition:
            return f"{self._refer(kind)}({self._write(value._lock)})"
        if kind is random.SystemRandom:
            return f"{self._refer(kind)}()"
        for stream in ("stdout", "stderr"):
            if value is getattr(sys, stream):
                return f"{self._refer(sys)}.{stream}"
        return ""

    def _write_items(self, values: Iterable[Any]) -> str:
        return ", ".join(map(self._write, values))

    def _reduce(self, value: Any) -> str:
        try:
            reducer = copyreg.dispatch_table.get(type(value))  # `pickle` checks this table too.
            parts: Any = reducer(value) if reducer else value.__reduce_ex__(4)
        except Exception as error:
            raise Unsendable(f"{type(error).__name__}: {error}") from error
        if isinstance(parts, str):
            if hasattr(value, "__wrapped__") or self._is_importable(value):
                return self._refer(value)
            raise Unsendable(f"{parts} can only be pickled by name")
        make, args, *more = parts
        if len(more) > 3 and more[3] is not None:
            raise Unsendable("it uses a custom state setter for pickling")
        state, items, pairs = (*more[:3], None, None, None)[:3]
        arguments = [self._write(make), self._write(args)]
        if not (state is None and items is None and pairs is None):
            arguments += map(self._write, (state, tuple(items or ()), tuple(pairs or ())))
        return f"_pymw_made({', '.join(arguments)})"
