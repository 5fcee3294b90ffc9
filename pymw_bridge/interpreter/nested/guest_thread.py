"""Replacement for `interpreter.guest_thread` inside a runtime image, which has only one thread."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")


def in_guest_thread(function: Callable[[], T]) -> T:
    """Call `function` directly, because no separate thread is needed inside a guest."""
    return function()


def in_calling_thread(function: Callable[[], T]) -> T:
    """Call `function` directly, because there is no other thread inside a guest."""
    return function()
