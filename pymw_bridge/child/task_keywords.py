"""Passes optional keyword arguments, such as the progress callback, to tasks that accept them."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    Report = Callable[[float], None]


def call_with_progress(
    function: Callable[..., Any], args: Any, kwargs: dict[str, Any], report: Report
) -> Any:
    """Call `function`, with `progress=report` if it has that keyword-only parameter."""
    return call_with(function, args, kwargs, {"progress": report})


def call_with(
    function: Callable[..., Any], args: Any, kwargs: dict[str, Any], offered: dict[str, Any]
) -> Any:
    """Call `function`, adding the items of `offered` that match its keyword-only parameters.

    Arguments in `kwargs` take precedence over those in `offered`.
    """
    wanted = _keyword_only(function)
    taken = {name: value for name, value in offered.items() if name in wanted}
    return function(*args, **{**taken, **kwargs})


def _keyword_only(function: object) -> tuple[str, ...]:
    code = getattr(function, "__code__", None)
    if code is None:
        return ()
    first = code.co_argcount
    names: tuple[str, ...] = code.co_varnames[first : first + code.co_kwonlyargcount]
    return names
