"""Aliases that make every API name available in both camelCase and snake_case.

The classic Berkeley contest uses camelCase, and its `contest` package variant uses snake_case. The
agent API is written in camelCase, and these helpers bind the snake_case names to the same objects.
A function with camelCase parameters is copied with snake_case parameters. No wrapper is involved,
so calling an alias costs nothing extra.
"""

from __future__ import annotations

from collections.abc import Callable, MutableMapping
from types import FunctionType
from typing import Any, ClassVar

from pacman_engine.agent_api.keyword_aliases import accept_both_keyword_styles, snake_case_copy
from pacman_engine.agent_api.spelling import Spelling, active_style, is_camel, snake_case

_FRAMEWORK = __name__.rpartition(".")[0]


def add_snake_names(namespace: MutableMapping[str, Any]) -> None:
    """Add a snake_case alias for every camelCase name in a module's `globals()`."""
    for name in [name for name in namespace if is_camel(name)]:
        snake = snake_case(name)
        if snake not in namespace:
            namespace[snake] = _alias_for(namespace[name], snake)


class SnakeCaseAliases:
    """Base class that gives agent API classes both camelCase and snake_case names.

    In the API's own classes, each camelCase method, property or slot gets a snake_case alias.

    Each student team uses one of the two naming styles. If a student's subclass overrides a method
    in that style, calls by either name reach the override. A method that the student names in the
    other style is treated as unrelated.
    """

    __slots__ = ()
    _partners: ClassVar[dict[str, str]] = {}

    def __init_subclass__(cls, **kwargs: Any) -> None:
        super().__init_subclass__(**kwargs)
        if is_framework_class(cls):
            cls._partners = dict(cls._partners)
            _add_aliases(cls)
        else:
            bridge_overrides(cls)

    def _override_style(self) -> Spelling | None:
        """Return the naming style (camelCase or snake_case) in which overrides take effect.

        None means that overrides in both styles take effect.
        """
        return active_style()


def is_framework_class(cls: type) -> bool:
    """Return True if the class belongs to the agent API and not to a student's code."""
    return cls.__module__.startswith(_FRAMEWORK)


def _add_aliases(cls: type[SnakeCaseAliases]) -> None:
    for name in [name for name in vars(cls) if is_camel(name)]:
        snake = snake_case(name)
        if snake != name:
            cls._partners.update({name: snake, snake: name})
            if snake not in vars(cls):
                setattr(cls, snake, _alias_for(vars(cls)[name], snake))
    for name, value in list(vars(cls).items()):
        if isinstance(value, FunctionType) and not is_camel(name) and name not in cls._partners:
            setattr(cls, name, accept_both_keyword_styles(value))


def _alias_for(value: Any, snake: str) -> Any:
    if isinstance(value, staticmethod):
        return staticmethod(_alias_for(value.__func__, snake))
    return snake_case_copy(value, snake) if isinstance(value, FunctionType) else value


def bridge_overrides(cls: type[SnakeCaseAliases]) -> None:
    """Make the overrides in a student's class callable by both their camelCase and snake_case
    names.

    For each override, a forwarding method is added under the name that the student did not use. The
    forwarding method normally calls the override. If the team is known to use one naming style and
    the override is named in the other, the inherited method is called instead.
    """
    for name in [name for name in vars(cls) if name in cls._partners]:
        partner, value = cls._partners[name], vars(cls)[name]
        if partner not in vars(cls) and isinstance(value, (FunctionType, staticmethod)):
            setattr(cls, partner, _bridge(cls, name, partner, value))


def _bridge(cls: type[SnakeCaseAliases], written: str, partner: str, value: Any) -> Any:
    spelling = Spelling.SNAKE if snake_case(partner) == written else Spelling.CAMEL
    if isinstance(value, staticmethod):
        return staticmethod(_static_bridge(cls, written, partner, spelling))

    def method(self: Any, *args: Any, **kwargs: Any) -> Any:
        if self._override_style() in (spelling, None):
            return getattr(self, written)(*args, **kwargs)
        return getattr(super(cls, self), partner)(*args, **kwargs)

    method.bridges = written  # type: ignore[attr-defined]
    method.__name__ = partner
    return method


def _static_bridge(
    cls: type[SnakeCaseAliases], written: str, partner: str, spelling: Spelling
) -> Callable[..., Any]:
    def function(*args: Any, **kwargs: Any) -> Any:
        if active_style() in (spelling, None):
            return getattr(cls, written)(*args, **kwargs)
        return getattr(super(cls, cls), partner)(*args, **kwargs)

    return function
