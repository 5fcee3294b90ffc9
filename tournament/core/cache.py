"""Per-process caches in which only one thread at a time computes a given value.

`cached` recomputes a value when its version changes. `TimedCache` recomputes a value when it is too
old, and so needs no query to find out whether the value is current.
"""

from __future__ import annotations

import threading
from collections import OrderedDict
from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from time import monotonic
from typing import Any, Generic, TypeVar
from weakref import WeakSet, WeakValueDictionary

from django.core.cache import cache

from tournament.core.database import request_scope

T = TypeVar("T")
K = TypeVar("K", bound=Hashable)

_locks: WeakValueDictionary[Hashable, threading.Lock] = WeakValueDictionary()
_locks_guard = threading.Lock()
_timed_caches: WeakSet[TimedCache[Any, Any]] = WeakSet()
_is_bypassed = ContextVar("is_bypassed", default=False)


def cached(name: str, version: object, compute: Callable[[], T]) -> T:
    """Return the value under `name`, calling `compute` if it is missing or `version` changed.

    Concurrent callers wait for the first one's result.
    """
    if _is_bypassed.get():
        return compute()
    found = cache.get(name)
    if found is None or found[0] != version:
        with _computing(name, wait=True):
            found = cache.get(name)
            if found is None or found[0] != version:
                # The caller read the version before this call, so the value is never older than
                # its version.
                found = (version, compute())
                cache.set(name, found)
    value: T = found[1]
    return value


class TimedCache(Generic[K, T]):
    """A cache of at most `size` values, which drops the least recently used one.

    A value is never returned more than `max_age` seconds after its computation began, except to the
    callers that waited for it. All threads get the same object, so they must not change it.
    """

    def __init__(self, *, size: int, max_age: float) -> None:
        self._size, self._max_age = size, max_age
        self._entries: OrderedDict[K, tuple[float, T]] = OrderedDict()
        self._guard = threading.Lock()
        _timed_caches.add(self)

    def get(self, key: K, compute: Callable[[], T], *, refresh_after: float) -> T:
        """Return the cached value for `key`, recomputing it after `refresh_after` seconds.

        While one thread calls `compute`, the others get the previous value. They wait only if there
        is no previous value, or if it is older than `max_age`.
        """
        if _is_bypassed.get():
            return compute()
        now = monotonic()
        previous = self._entry(key, since=now - self._max_age)
        if previous and previous[0] > now - refresh_after:
            return previous[1]
        with _computing((self, key), wait=previous is None) as is_ours:
            if previous and not is_ours:
                return previous[1]
            newer = self._entry(key, since=now - self._max_age)
            if newer and newer is not previous:
                return newer[1]
            began = monotonic()
            value = compute()
            self._store(key, began, value)
            return value

    def peek(self, key: K) -> T | None:
        """Return the value for `key`, or None if it is missing or older than `max_age`."""
        entry = self._entry(key, since=monotonic() - self._max_age)
        return entry[1] if entry else None

    def put(self, key: K, value: T, *, age: float = 0.0) -> None:
        self._store(key, monotonic() - age, value)

    def values(self) -> list[T]:
        """Return the values that are not older than `max_age`."""
        since = monotonic() - self._max_age
        with self._guard:
            return [value for began, value in self._entries.values() if began > since]

    def clear(self) -> None:
        with self._guard:
            self._entries.clear()

    def _entry(self, key: K, *, since: float) -> tuple[float, T] | None:
        with self._guard:
            entry = self._entries.get(key)
            if entry is None or entry[0] <= since:
                return None
            self._entries.move_to_end(key)
            return entry

    def _store(self, key: K, began: float, value: T) -> None:
        with self._guard:
            self._entries[key] = (began, value)
            self._entries.move_to_end(key)
            if len(self._entries) > self._size:
                self._entries.popitem(last=False)


@contextmanager
def bypassed() -> Iterator[None]:
    """Bypass the caches in this thread, while it makes changes that will be rolled back.

    Otherwise a value cached from the rolled-back data could be served later, because a cache
    version based on a row count can recur.
    """
    token = _is_bypassed.set(True)
    try:
        yield
    finally:
        _is_bypassed.reset(token)


def clear_all() -> None:
    cache.clear()
    for one in _timed_caches:
        one.clear()


@contextmanager
def _computing(key: Hashable, *, wait: bool) -> Iterator[bool]:
    """Hold the lock for computing `key`. Yield False if it is taken and `wait` is false."""
    with _locks_guard:
        lock = _locks.setdefault(key, threading.Lock())
    is_ours = lock.acquire(blocking=False)
    if wait and not is_ours:
        if request_scope.pool:  # the computing thread may need this thread's pooled connection
            request_scope.release_connection()
        is_ours = lock.acquire()
    try:
        yield is_ours
    finally:
        if is_ours:
            lock.release()
