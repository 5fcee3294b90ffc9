"""Threads with stacks large enough to run sandboxed guests, and a watchdog for them.

A guest runs on the thread that calls it, because passing each call to another thread would cost
more than the call. A whole match therefore runs on one large-stack "guest thread" while the calling
thread waits. Code that must run on the calling thread, for example to use that thread's database
connection, goes through `in_calling_thread`.

Deadlines count CPU time, so a busy machine or a suspended process, such as a volunteer's, does not
end a call.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from queue import Empty, SimpleQueue
from typing import Any, TypeVar

from pymw_bridge.interpreter.constants import WASM_STACK
from pymw_bridge.interpreter.errors import WallClock
from pymw_bridge.interpreter.timers import WAIT_STEP, Timer, cpu_timer

T = TypeVar("T")
_local = threading.local()
_start_lock = threading.Lock()
_NAME = "guest"
_STACK = 2 * WASM_STACK
"""Only `WASM_STACK` limits a guest. On Windows, CPython refuses a stack of 256 MiB or more."""


class _GuestThread:
    """State shared by a thread that runs sandboxed guests and the thread that waits for it."""

    def __init__(self) -> None:
        self.messages: SimpleQueue[tuple[str, Any]] = SimpleQueue()
        self.answers: SimpleQueue[tuple[Any, BaseException | None]] = SimpleQueue()
        self.deadline: list[float] | None = None
        self.abandoned = False
        self._timed: tuple[list[float], Timer] | None = None

    def is_overdue(self) -> bool:
        """Return True if the current guest call has used up its CPU time.

        Timing starts when this method first sees the call, because most calls end before that. Each
        call is identified by its own `deadline` list.
        """
        deadline = self.deadline  # Read it once, because the guest thread may clear it.
        if deadline is None:
            return False
        if self._timed is None or self._timed[0] is not deadline:
            self._timed = deadline, cpu_timer()
        return self._timed[1]() >= deadline[0]

    def call_in_caller(self, function: Callable[[], T]) -> T:
        if self.abandoned:
            raise WallClock("the caller has stopped waiting for this call")
        self.messages.put(("call", function))
        result, error = self.answers.get()
        if error is not None:
            raise error
        answer: T = result
        return answer


def in_guest_thread(function: Callable[[], T]) -> T:
    """Run `function` on a thread with enough stack for sandboxed guests, and return its result.

    Exceptions from `function` are re-raised. Raises `WallClock` if a call to a guest misses its
    deadline. The thread is then abandoned, and ends when the guest has used up its instruction
    budget.
    """
    if current() is not None:
        return function()
    thread = _GuestThread()
    _start(thread, function)
    try:
        result: T = _serve_until_done(thread)
        return result
    except BaseException:
        thread.abandoned = True
        thread.answers.put((None, WallClock("the caller has stopped waiting for this call")))
        raise


def in_calling_thread(function: Callable[[], T]) -> T:
    """Run `function` on the thread that called `in_guest_thread` and is waiting for this thread.

    If this thread was not started by `in_guest_thread`, call `function` directly.
    """
    thread = current()
    return function() if thread is None else thread.call_in_caller(function)


def current() -> _GuestThread | None:
    """Return this thread's state if the thread was started by `in_guest_thread`, otherwise None."""
    return getattr(_local, "thread", None)


def has_abandoned_guest() -> bool:
    """Return True if a timed-out sandbox thread is still running and would block process exit."""
    guests = [thread for thread in threading.enumerate() if thread.name == _NAME]
    return any(not thread.daemon for thread in guests)


def start_deadline(seconds: float) -> None:
    """Start the deadline for a guest call that must finish within `seconds` of CPU time."""
    thread = current()
    if thread is not None:
        if thread.abandoned:
            raise WallClock("the caller has stopped waiting for this call")
        thread.deadline = [seconds]


def clear_deadline() -> None:
    thread = current()
    if thread is not None:
        thread.deadline = None


def _start(thread: _GuestThread, function: Callable[[], Any]) -> None:
    started = threading.Thread(target=_perform, args=(thread, function), name=_NAME)
    with _start_lock:  # The thread stack size is a process-wide setting.
        before = threading.stack_size(_STACK)
        try:
            started.start()
        finally:
            threading.stack_size(before)


def _perform(thread: _GuestThread, function: Callable[[], Any]) -> None:
    _local.thread = thread
    try:
        result = function()
    except BaseException as error:
        thread.messages.put(("error", error))
    else:
        thread.messages.put(("result", result))


def _serve_until_done(thread: _GuestThread) -> Any:
    while True:
        try:
            kind, content = thread.messages.get(timeout=WAIT_STEP)
        except Empty:
            if thread.is_overdue():
                raise WallClock(
                    "Code in the sandbox took far longer than expected, given its computing "
                    "limit. This machine may be faulty or too slow."
                ) from None
            continue
        if kind == "result":
            return content
        if kind == "error":
            raise content
        thread.answers.put(_call_catching(content))


def _call_catching(function: Callable[[], Any]) -> tuple[Any, BaseException | None]:
    try:
        return function(), None
    except BaseException as error:
        return None, error
