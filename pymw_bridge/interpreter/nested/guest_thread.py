"""A guest has one thread, which is the one that guests need."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")


def in_guest_thread(function: Callable[[], T]) -> T:
    """Run a function right here."""
    return function()


def outside(function: Callable[[], T]) -> T:
    """Run a function right here."""
    return function()
