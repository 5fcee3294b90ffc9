"""Short descriptions of a team's values that never run the team's code.

Only the methods of built-in types are called, even on their subclasses. A description has a bounded
cost and contains no memory address, so it is the same in every run.
"""

from __future__ import annotations

from collections import deque
from itertools import islice
from typing import Any

from pacman_engine.teams.diagnosis.static_attributes import type_name
from pacman_engine.teams.interface import MAX_VARIABLE_VALUE

_MAX_ITEMS = 8
_MAX_DEPTH = 2
_MAX_SORTED = 300
_MAX_INTEGER_BITS = 128
_BRACKETS: dict[Any, str] = {
    list: "[]",
    tuple: "()",
    dict: "{}",
    set: "{}",
    frozenset: "{}",
    deque: "[]",
}


def safe_repr(value: object) -> str:
    """Return text such as `[1, 2, …] (40 items)`, or only the type's name for an unknown type."""
    text = _repr(value, _MAX_DEPTH)
    base = _container_type(value)
    is_cut = len(text) > MAX_VARIABLE_VALUE
    count = base.__len__(value) if base else 0
    size = f" ({count} items)" if count > _MAX_ITEMS or (is_cut and count > 1) else ""
    space = MAX_VARIABLE_VALUE - len(size)
    return (text if len(text) <= space else f"{text[: space - 1]}…") + size


def _container_type(value: object) -> Any:
    # `isinstance` would read `value.__class__`, which the team can define.
    return next((base for base in _BRACKETS if issubclass(type(value), base)), None)


def _repr(value: Any, depth: int) -> str:
    cls = type(value)
    if value is None or cls is bool:
        return repr(value)
    if issubclass(cls, int) and int.bit_length(value) <= _MAX_INTEGER_BITS:
        return int.__repr__(value)
    if issubclass(cls, float):
        return float.__repr__(value)
    if issubclass(cls, str):
        return repr(str.__getitem__(value, slice(MAX_VARIABLE_VALUE)))
    if base := _container_type(value):
        return _container(value, base, depth)
    return f"<{type_name(cls)[:MAX_VARIABLE_VALUE]}>"


def _container(value: Any, base: Any, depth: int) -> str:
    count, (opening, closing) = base.__len__(value), tuple(_BRACKETS[base])
    is_set = base in (set, frozenset)
    if is_set and not count:
        return "set()"
    if count and (not depth or (is_set and count > _MAX_SORTED)):
        return f"{opening}…{closing}"
    if base is dict:
        pairs = islice(dict.items(value), _MAX_ITEMS)
        parts = [f"{_repr(key, depth - 1)}: {_repr(item, depth - 1)}" for key, item in pairs]
    else:
        items = islice(base.__iter__(value), _MAX_SORTED if is_set else _MAX_ITEMS)
        parts = [_repr(item, depth - 1) for item in items]
    if is_set:  # The order of a set can depend on addresses.
        parts = sorted(parts)[:_MAX_ITEMS]
    end = ", …" if count > _MAX_ITEMS else "," if base is tuple and count == 1 else ""
    return f"{opening}{', '.join(parts)}{end}{closing}"
