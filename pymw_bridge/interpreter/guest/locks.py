"""Locks for the guest's emulated threads, which all share one stack.

A thread that waits for a lock lets the other threads run. Blocking on one of CPython's real locks
would terminate the guest.
"""

from __future__ import annotations

import _thread
import queue
import sys
import threading
from collections.abc import Callable
from math import isnan
from typing import Any

from pymw_bridge.interpreter.guest.scheduler import SCHEDULER


class Lock:
    """Replacement for `threading.Lock` that runs other emulated threads while it waits."""

    def __init__(self) -> None:
        self._held = self._wanted = False

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        """Acquire the lock. Return False if it is still held after any permitted wait.

        Raises `RuntimeError` if no other thread could ever release the lock.
        """
        if not blocking or timeout != -1:
            _check_wait(blocking, timeout)
        if SCHEDULER.alarms.next is not None:
            SCHEDULER.fire_due()
        if self._held and blocking:
            self._wanted = True
            SCHEDULER.wait(self._is_free, None if timeout == -1 else timeout)
        if self._held:
            return False
        self._held = True
        return True

    def _is_free(self) -> bool:
        return not self._held

    def release(self) -> None:
        """Release the lock. Raise `RuntimeError` if it is not held."""
        if not self._held:
            raise RuntimeError("release unlocked lock")
        self._held = False
        if self._wanted:
            self._wanted = False
            SCHEDULER.changes += 1

    def locked(self) -> bool:
        return self._held

    def __enter__(self) -> bool:
        return _enter(self)

    def __exit__(self, *error: object) -> None:
        _exit(self)

    acquire_lock, release_lock, locked_lock = acquire, release, locked


def _enter(lock: Any) -> bool:
    """Acquire the lock for a `with` block, and delay timer threads until the block ends."""
    lock.acquire()
    SCHEDULER.locked += 1
    return True


def _exit(lock: Any, *error: object) -> None:
    SCHEDULER.locked -= 1
    lock.release()


def _check_wait(blocking: bool, timeout: float) -> None:
    if not blocking and timeout != -1:
        raise ValueError("can't specify a timeout for a non-blocking call")
    if isnan(timeout):
        raise ValueError("Invalid value NaN (not a number)")
    if timeout < 0 and timeout != -1:
        raise ValueError("timeout value must be a non-negative number")
    if timeout > threading.TIMEOUT_MAX:
        raise OverflowError("timeout value is too large")


def install() -> None:
    """Replace the standard library's locks and patch its conditions, events and queues."""
    replace_everywhere(
        {
            id(_thread.allocate_lock): Lock,
            id(_thread.LockType): Lock,
            id(queue.SimpleQueue): queue._PySimpleQueue,  # type: ignore[attr-defined]
        }
    )
    module: Any = threading
    module._CRLock = None  # The pure Python RLock tracks which emulated thread holds it.
    module._PyRLock.__enter__, module._PyRLock.__exit__ = _enter, _exit
    condition: Any = threading.Condition
    condition.notify = _counting_changes(condition.notify)
    event: Any = threading.Event
    event.is_set = event.isSet = _is_set
    for kind, names in ((queue.Queue, ("empty", "full", "qsize", "get_nowait", "put_nowait")),):
        for name in names:
            setattr(kind, name, yielding(getattr(kind, name)))


def replace_everywhere(replacements: dict[int, Any]) -> None:
    """Replace objects in all imported modules. `replacements` maps `id(old)` to the new object."""
    for module in list(sys.modules.values()):
        if module.__name__.startswith(("importlib._", "_frozen_importlib")):
            continue  # Imports never wait, and the import system relies on its own locks.
        for name, value in list(vars(module).items()):
            if id(value) in replacements:
                setattr(module, name, replacements[id(value)])


def yielding(method: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a status method, such as `Future.done`, so that pending emulated threads run first.

    Otherwise a loop that polls the method would never see those threads make progress.
    """

    def wrapper(self: Any, *arguments: Any, **options: Any) -> Any:
        SCHEDULER.run_pending()
        return method(self, *arguments, **options)

    return wrapper


def _is_set(self: Any) -> bool:
    SCHEDULER.run_pending()
    if not self._flag:
        SCHEDULER.record_failed_poll()
    return bool(self._flag)


def _counting_changes(notify: Callable[..., None]) -> Callable[..., None]:
    def wrapper(self: Any, n: int = 1) -> None:
        SCHEDULER.changes += 1
        notify(self, n)

    return wrapper
