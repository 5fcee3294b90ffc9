"""What many browsers ask for again and again, made once by each process until it changes."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

from django.core.cache import cache

T = TypeVar("T")


def remembered(name: str, version: object, make: Callable[[], T]) -> T:
    """What `make` returned last for this `version` of what is called `name`."""
    found = cache.get(name)
    if found is None or found[0] != version:
        # The version was read before this is made, so this is never older than it says.
        found = (version, make())
        cache.set(name, found)
    made: T = found[1]
    return made
