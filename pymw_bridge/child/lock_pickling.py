"""Pickling of arguments and results that contain locks. The receiver gets new, unlocked locks."""

from __future__ import annotations

import io
import pickle
import queue
import threading
from collections.abc import Iterable
from concurrent.futures import Executor, Future
from typing import Any

__all__ = ["LOCKS", "PROCESS_BOUND", "LockPickler", "dumps_with_locks"]

LOCKS = {type(threading.Lock()): "Lock", type(threading.RLock()): "RLock", threading.local: "local"}
"""Types that the receiver creates afresh, with the name of their factory in `threading`."""
PROCESS_BOUND = (threading.Thread, Executor, Future, queue.Queue)
"""Types that are never sent, because a task that waits on a copy would wait permanently."""

_SYNCHRONISERS = (
    *LOCKS,
    threading.Condition,
    threading.Event,
    threading.Semaphore,
    threading.Barrier,
)


class LockPickler(pickle.Pickler):
    """Pickler that replaces each lock with a new, unlocked lock.

    Objects that share a lock before pickling share one new lock after unpickling.
    """

    def __init__(self, file: io.BytesIO) -> None:
        super().__init__(file, pickle.HIGHEST_PROTOCOL)

    def reducer_override(self, thing: Any) -> Any:
        """Pickle a lock as a call that creates a new one, such as `threading.Lock()`."""
        kind = type(thing)
        if kind in LOCKS:
            return getattr(threading, LOCKS[kind]), ()
        if kind is threading.Condition:
            return kind, (thing._lock,)
        return NotImplemented


class _CheckingPickler(LockPickler):
    def reducer_override(self, thing: Any) -> Any:
        if isinstance(thing, PROCESS_BOUND):
            raise TypeError(f"a {type(thing).__name__} works only in the process that created it")
        return super().reducer_override(thing)


def dumps_with_locks(content: Any, values: Iterable[Any]) -> bytes:
    """Pickle content that plain `pickle` rejects because it contains locks.

    `values` are the task's arguments or result inside `content`. Raises TypeError if a value is
    itself a lock or an event, because the caller wants to share it and a copy is not shared.
    """
    for value in values:
        if isinstance(value, _SYNCHRONISERS):
            raise TypeError(f"cannot pickle a {type(value).__name__}: processes cannot share it")
    file = io.BytesIO()
    _CheckingPickler(file).dump(content)
    return file.getvalue()
