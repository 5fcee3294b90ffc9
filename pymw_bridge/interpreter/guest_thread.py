"""Threads with stacks large enough for guests, and a watch over how long a guest takes.

A guest runs in the very thread that calls it: handing every call to another thread would cost more
than the call. So whole matches run in a guest thread, and the thread that asked waits outside. What
must happen outside (a database connection belongs to its thread) is handed back with `outside`.

A process that is stopped for a while (a volunteer's client does that) takes no longer for that:
the thread that waits wakes up often, and how much too late it does is no time of the guest.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from queue import Empty, SimpleQueue
from time import monotonic
from typing import Any, TypeVar

from pymw_bridge.interpreter.constants import THREAD_STACK
from pymw_bridge.interpreter.errors import WallClock

T = TypeVar("T")
_local = threading.local()
_starting = threading.Lock()
_NAME = "guest"
_WAKE = 2.0  # seconds; deadlines are never nearer than that
_LATE = 1.0  # seconds; a busy machine delays a thread by less


class _GuestThread:
    """One thread: what it hands outside, the deadline of the guest's call it is in."""

    def __init__(self) -> None:
        self.messages: SimpleQueue[tuple[str, Any]] = SimpleQueue()
        self.answers: SimpleQueue[tuple[Any, BaseException | None]] = SimpleQueue()
        self.deadline: float | None = None
        self.given_up = False
        self.stopped = 0.0  # seconds in which the whole process stood still

    def now(self) -> float:
        """The clock of deadlines: it stands still while the process does."""
        return monotonic() - self.stopped

    def overslept(self, seconds: float) -> None:
        """The thread that waits woke up so much too late."""
        if seconds > _LATE:
            self.stopped += seconds

    def ask_outside(self, function: Callable[[], T]) -> T:
        if self.given_up:
            raise WallClock("the caller has stopped waiting for this call")
        self.messages.put(("call", function))
        result, error = self.answers.get()
        if error is not None:
            raise error
        answer: T = result
        return answer


def in_guest_thread(function: Callable[[], T]) -> T:
    """Run a function in a guest thread and return what it returns, or raise what it raises.

    Raises `WallClock` when a guest's call goes beyond its deadline. The thread is then left to
    itself: it ends when the guest's fuel does.
    """
    if current() is not None:
        return function()
    thread = _GuestThread()
    _start(thread, function)
    try:
        result: T = _attend(thread)
        return result
    except BaseException:
        thread.given_up = True
        thread.answers.put((None, WallClock("the caller has stopped waiting for this call")))
        raise


def outside(function: Callable[[], T]) -> T:
    """Run a function in the thread that waits for this guest thread; right here if it is none."""
    thread = current()
    return function() if thread is None else thread.ask_outside(function)


def current() -> _GuestThread | None:
    """The guest thread that this is, if it is one."""
    return getattr(_local, "thread", None)


def left_alone() -> bool:
    """Whether a guest still runs that nobody waits for, and would keep the process from ending."""
    guests = [thread for thread in threading.enumerate() if thread.name == _NAME]
    return any(not thread.daemon for thread in guests)


def watched(seconds: float) -> None:
    """A guest's call begins that must be done after ``seconds``."""
    thread = current()
    if thread is not None:
        if thread.given_up:
            raise WallClock("the caller has stopped waiting for this call")
        thread.deadline = thread.now() + seconds


def unwatched() -> None:
    """The guest's call is over."""
    thread = current()
    if thread is not None:
        thread.deadline = None


def _start(thread: _GuestThread, function: Callable[[], Any]) -> None:
    started = threading.Thread(target=_perform, args=(thread, function), name=_NAME)
    with _starting:  # the size of stacks is a setting of the whole process
        before = threading.stack_size(THREAD_STACK)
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


def _attend(thread: _GuestThread) -> Any:
    while True:
        asked, patience = monotonic(), _patience(thread)
        try:
            kind, content = thread.messages.get(timeout=patience)
        except Empty:
            thread.overslept(monotonic() - asked - patience)
            deadline = thread.deadline  # once: the other thread may clear it at any moment
            if deadline is not None and thread.now() >= deadline:
                raise WallClock(
                    "Code in the sandbox took far longer than expected, given its computing "
                    "limit. This machine may be overloaded or faulty, or it may have been "
                    "suspended."
                ) from None
            continue
        if kind == "result":
            return content
        if kind == "error":
            raise content
        thread.answers.put(_called(content))


def _patience(thread: _GuestThread) -> float:
    deadline = thread.deadline
    return _WAKE if deadline is None else min(max(deadline - thread.now(), 0.0), _WAKE)


def _called(function: Callable[[], Any]) -> tuple[Any, BaseException | None]:
    try:
        return function(), None
    except BaseException as error:
        return None, error
