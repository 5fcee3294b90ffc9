"""Reading attributes of a team's objects without running the team's code.

`inspect.getattr_static` is not enough, because it calls a metaclass's `__getattribute__`.
"""

from __future__ import annotations

from collections import namedtuple
from types import GetSetDescriptorType, MemberDescriptorType
from typing import Any

from pacman_engine.agent_api.boards import Layout
from pacman_engine.agent_api.state_data import GameStateData

MISSING = object()
_name, _mro, _namespace = (vars(type)[key].__get__ for key in ("__name__", "__mro__", "__dict__"))
_FIELDS = (MemberDescriptorType, type(vars(namedtuple("Pair", "field"))["field"]))
_WITH_SAFE_PROPERTIES = (GameStateData, Layout)


def type_name(cls: type) -> str:
    return str.__str__(_name(cls))


def class_attribute(cls: type, name: str) -> Any:
    """Return an attribute as the class or one of its bases defines it, or `MISSING`."""
    return next((one[name] for one in map(_namespace, _mro(cls)) if name in one), MISSING)


def stored_attribute(owner: Any, name: str) -> Any:
    """Return an attribute's value, or `MISSING` if it is absent, a method or computed."""
    cls = type(owner)
    if issubclass(cls, type):
        return _unless_computed(class_attribute(owner, name))
    declared = class_attribute(cls, name)
    is_safe = type(declared) is property and _is_among(cls, _WITH_SAFE_PROPERTIES)
    if is_safe or _is_among(type(declared), _FIELDS):
        return _read(declared, owner)
    if class_attribute(type(declared), "__set__") is not MISSING:
        return MISSING
    slot = class_attribute(cls, "__dict__")
    is_built_in = _is_among(type(slot), (GetSetDescriptorType, MemberDescriptorType))
    own = _read(slot, owner) if is_built_in else None
    return own[name] if type(own) is dict and name in own else _unless_computed(declared)


def _is_among(cls: type, classes: tuple[type, ...]) -> bool:
    return any(cls is one for one in classes)  # `in` would call a metaclass's `__eq__`.


def _read(descriptor: Any, owner: Any) -> Any:
    try:
        return descriptor.__get__(owner)
    except AttributeError, TypeError:
        return MISSING


def _unless_computed(value: Any) -> Any:
    return value if class_attribute(type(value), "__get__") is MISSING else MISSING
