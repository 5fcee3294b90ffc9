"""A per-process cache for values that browsers poll for.

Each value is stored with a version, and is recomputed when the caller passes a different version.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

from django.core.cache import cache

T = TypeVar("T")


def cached(name: str, version: object, compute: Callable[[], T]) -> T:
    """Return the value cached under `name`, calling `compute` if it is missing or `version`
    changed.
    """
    found = cache.get(name)
    if found is None or found[0] != version:
        # The caller read the version before this call, so the value is never older than its
        # version.
        found = (version, compute())
        cache.set(name, found)
    value: T = found[1]
    return value
