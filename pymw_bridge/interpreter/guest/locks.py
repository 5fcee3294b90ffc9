"""Locks where all share one stack: whoever waits for one lets the others go on.

The locks of the interpreter would end the whole guest there.
"""

from __future__ import annotations

import _thread
import queue
import sys
import threading
from collections.abc import Callable
from math import isnan
from typing import Any

from pymw_bridge.interpreter.guest.scheduler import TURNS


class Lock:
    """As `threading.Lock`."""

    def __init__(self) -> None:
        self._held = self._wanted = False

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        """Take the lock; False if it is held, RuntimeError if nobody could ever release it."""
        if not blocking or timeout != -1:
            _check_wait(blocking, timeout)
        if TURNS.alarms.next is not None:
            TURNS.look()
        if self._held and blocking:
            self._wanted = True
            TURNS.wait(self._is_free, None if timeout == -1 else timeout)
        if self._held:
            return False
        self._held = True
        return True

    def _is_free(self) -> bool:
        return not self._held

    def release(self) -> None:
        """Give it back."""
        if not self._held:
            raise RuntimeError("release unlocked lock")
        self._held = False
        if self._wanted:
            self._wanted = False
            TURNS.changes += 1

    def locked(self) -> bool:
        """Whether it is held."""
        return self._held

    def __enter__(self) -> bool:
        return _enter(self)

    def __exit__(self, *error: object) -> None:
        _exit(self)

    acquire_lock, release_lock, locked_lock = acquire, release, locked


def _enter(lock: Any) -> bool:
    """A `with` begins: timers wait for its end."""
    lock.acquire()
    TURNS.locked += 1
    return True


def _exit(lock: Any, *error: object) -> None:
    TURNS.locked -= 1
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
    """Put the stand-ins in the place of what they stand for, wherever a module has it."""
    spread(
        {
            id(_thread.allocate_lock): Lock,
            id(_thread.LockType): Lock,
            id(queue.SimpleQueue): queue._PySimpleQueue,  # type: ignore[attr-defined]
        }
    )
    module: Any = threading
    module._CRLock = None  # that in Python knows who of those on the stack holds it
    module._PyRLock.__enter__, module._PyRLock.__exit__ = _enter, _exit
    condition: Any = threading.Condition
    condition.notify = _noting(condition.notify)
    event: Any = threading.Event
    event.is_set = event.isSet = _is_set
    for kind, names in ((queue.Queue, ("empty", "full", "qsize", "get_nowait", "put_nowait")),):
        for name in names:
            setattr(kind, name, asking(getattr(kind, name)))


def spread(instead: dict[int, Any]) -> None:
    """Put new things wherever a module has the old ones, which are told by their identity."""
    for module in list(sys.modules.values()):
        if module.__name__.startswith(("importlib._", "_frozen_importlib")):
            continue  # imports never wait, and know their own locks
        for name, value in list(vars(module).items()):
            if id(value) in instead:
                setattr(module, name, instead[id(value)])


def asking(method: Callable[..., Any]) -> Callable[..., Any]:
    """A method that tells how far others are: those who can run do so first."""

    def asked(self: Any, *arguments: Any, **options: Any) -> Any:
        TURNS.ask()
        return method(self, *arguments, **options)

    return asked


def _is_set(self: Any) -> bool:
    TURNS.ask()
    if not self._flag:
        TURNS.look_in_vain()
    return bool(self._flag)


def _noting(notify: Callable[..., None]) -> Callable[..., None]:
    def noted(self: Any, n: int = 1) -> None:
        TURNS.changes += 1
        notify(self, n)

    return noted
