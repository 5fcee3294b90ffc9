"""Replacement for `interpreter.guest_thread` inside a runtime image, which has only one thread."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")


def in_guest_thread(function: Callable[[], T]) -> T:
    return function()


def in_calling_thread(function: Callable[[], T]) -> T:
    return function()
