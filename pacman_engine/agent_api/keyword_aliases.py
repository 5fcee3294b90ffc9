"""Support for both camelCase and snake_case keyword arguments in agent API functions.

Calls with positional arguments are not slowed down.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from types import FunctionType
from typing import Any, TypeVar

Result = TypeVar("Result")


def camel_to_snake(name: str) -> str:
    """Convert a camelCase name to snake_case by the regular rule (`gameState` to `game_state`).

    Unlike function names, parameter names have no irregular forms.
    """
    return "".join("_" + char.lower() if char.isupper() else char for char in name)


def snake_case_copy(function: FunctionType, name: str) -> FunctionType:
    """Return a copy of `function` called `name`, with its parameters renamed to snake_case.

    A function without camelCase parameters is returned unchanged.
    """
    code = function.__code__
    parameters = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
    renamed = {old: camel_to_snake(old) for old in parameters if old != camel_to_snake(old)}
    if not renamed:
        return function
    twin_code = code.replace(
        co_name=name,
        co_varnames=tuple(renamed.get(old, old) for old in code.co_varnames),
        co_cellvars=tuple(renamed.get(old, old) for old in code.co_cellvars),
    )
    defaults, closure = function.__defaults__, function.__closure__
    twin = FunctionType(twin_code, function.__globals__, name, defaults, closure)
    twin.__kwdefaults__ = function.__kwdefaults__
    twin.__doc__, twin.__module__ = function.__doc__, function.__module__
    twin.__qualname__ = f"{function.__qualname__.rpartition('.')[0]}.{name}".lstrip(".")
    hints = function.__annotations__
    twin.__annotations__ = {renamed.get(old, old): hint for old, hint in hints.items()}
    return twin


def accept_both_keyword_styles(function: Callable[..., Result]) -> Callable[..., Result]:
    """Wrap `function` so that it accepts its keyword arguments in camelCase or snake_case.

    A function without camelCase parameters is returned unchanged.
    """
    code = function.__code__
    parameters = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
    camel = {camel_to_snake(name): name for name in parameters if name != camel_to_snake(name)}
    if not camel:
        return function

    @wraps(function)
    def renaming(*args: Any, **kwargs: Any) -> Result:
        if kwargs:
            kwargs = {camel.get(name, name): value for name, value in kwargs.items()}
        return function(*args, **kwargs)

    return renaming
