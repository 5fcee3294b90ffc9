"""Emulates `threading` and `ThreadPoolExecutor` on the guest's single stack.

Each thread runs to completion as a nested call, on top of the code that waits for it. `scheduler`
decides when a thread runs.
"""

from __future__ import annotations

import _thread
import _threading_local
import concurrent.futures
import contextlib
import contextvars
import itertools
import sys
import threading
import weakref
from collections.abc import Callable, Mapping
from typing import Any

from pymw_bridge.interpreter.guest import interrupts, locks
from pymw_bridge.interpreter.guest.bytecode import starts_with_wait
from pymw_bridge.interpreter.guest.scheduler import (
    SCHEDULER,
    TERMINATED_MESSAGE,
    Deferred,
    Job,
    Unwind,
)

_active: dict[int, Any] = threading._active  # type: ignore[attr-defined]
_numbers = itertools.count(1)
_warned: list[bool] = []
TIME_LIMIT_MESSAGE = "was ended when its time was over: nothing runs beside an agent in the sandbox"
_MAIN_THREAD_ID = threading.get_ident()


def install() -> None:
    """Patch `threading`, `_thread` and `concurrent.futures` to use emulated threads."""
    SCHEDULER.alarms.interrupt = interrupts.prepare(SCHEDULER.poll)
    locks.install()
    locks.replace_everywhere(
        {id(threading.get_ident): _get_ident, id(threading.local): _threading_local.local}
    )
    thread: Any = threading.Thread
    thread.start, thread.join = _start, _join
    thread.is_alive = locks.yielding(_is_alive)
    thread._sandbox_job = None
    timer: Any = threading.Timer
    timer.run, timer.cancel = _run_timer, _cancel
    timer._sandbox_rang = False
    low: Any = _thread
    low.start_new_thread = low.start_new = _start_function
    pool: Any = concurrent.futures.ThreadPoolExecutor
    pool.submit, pool.shutdown = _submit, _shut_down
    base: Any = concurrent.futures._base
    # No other thread can access the futures at the same time.
    base._AcquireFutures = lambda futures: contextlib.nullcontext()


def _get_ident() -> int:
    job = SCHEDULER.current
    return job.ident if isinstance(job, _JobWithThreadId) else _MAIN_THREAD_ID


class _JobWithThreadId(Job):
    """A scheduler job with its own thread identifier, distinct from the main thread's."""

    def __init__(self, thread: Any) -> None:
        self.thread = thread
        self.ident = _MAIN_THREAD_ID + next(_numbers)
        thread._ident = self.ident
        _active[self.ident] = thread

    def on_time_limit(self) -> None:
        """Print a warning that the thread was terminated, at most once per guest."""
        if not _warned:
            _warned.append(True)
            with contextlib.suppress(Exception):
                print(f"{self.thread.name} {TIME_LIMIT_MESSAGE}", file=sys.stderr)

    def on_finished(self) -> None:
        _active.pop(self.ident, None)


class _ThreadJob(_JobWithThreadId):
    def __init__(self, thread: Any) -> None:
        super().__init__(thread)
        self.context = contextvars.Context()
        plain = type(thread).run is threading.Thread.run
        self.starts_with_wait = starts_with_wait(thread._target if plain else type(thread).run)
        self.unlimited = isinstance(thread, threading.Timer)
        self.timeout_only = type(thread).run is threading.Timer.run
        self.quiet = _only_sets_event(thread)

    def run(self) -> None:
        """Run the thread. An uncaught exception is printed and does not affect other threads."""
        thread = self.thread
        kept = {name: getattr(thread, name, None) for name in ("_target", "_args", "_kwargs")}
        try:
            self.context.run(thread.run)
        except Deferred:
            # `Thread.run` deletes these attributes, but a restart needs them.
            vars(thread).update(kept)
            raise
        except Unwind:
            raise
        except SystemExit:
            return
        except BaseException:
            print(f"Exception in thread {thread.name}:", file=sys.stderr)
            sys.excepthook(*sys.exc_info())


def _only_sets_event(thread: Any) -> bool:
    """Return True if the thread is a `Timer` whose only effect is to set an `Event`."""
    if type(thread) is not threading.Timer:
        return False
    method = thread.function
    return getattr(method, "__func__", None) is threading.Event.set


def _start(self: Any) -> None:
    if not self._initialized:
        raise RuntimeError("thread.__init__() not called")
    if self._sandbox_job is not None:
        raise RuntimeError("threads can only be started once")
    job = self._sandbox_job = _ThreadJob(self)
    self._started._flag = True
    SCHEDULER.start(job)


def _join(self: Any, timeout: float | None = None) -> None:
    job = self._sandbox_job
    if job is None:
        raise RuntimeError("cannot join thread before it is started")
    if job is SCHEDULER.current:
        raise RuntimeError("cannot join current thread")
    SCHEDULER.wait(lambda: job.finished, timeout and max(timeout, 0), of=job)


def _is_alive(self: Any) -> bool:
    return self is threading.main_thread() or (
        self._sandbox_job is not None and not self._sandbox_job.finished
    )


def _run_timer(self: Any) -> None:
    """Wait for the interval and then call the function. Replaces `threading.Timer.run`.

    If the function blocks, the scheduler may restart the timer's thread from the beginning. The
    restarted thread skips the interval.
    """
    if not self._sandbox_rang:
        self.finished.wait(max(1e-6, self.interval))
        self._sandbox_rang = True
    if not self.finished.is_set():
        self.function(*self.args, **self.kwargs)
    self.finished.set()


def _cancel(self: Any) -> None:
    """Stop the timer if it has not fired yet. Replaces `threading.Timer.cancel`."""
    self.finished.set()
    job = self._sandbox_job
    if job is not None and job.alarm is not None and type(self).run is threading.Timer.run:
        SCHEDULER.close(job)


def _start_function(
    function: Callable[..., Any],
    arguments: tuple[Any, ...],
    options: Mapping[str, Any] | None = None,
    /,
) -> int:
    """Start an emulated thread and return its identifier. Replaces `_thread.start_new_thread`."""
    thread = threading.Thread(target=function, args=arguments, kwargs=options)
    thread.start()
    return thread.ident or 0


class _PoolCall(_JobWithThreadId):
    """A scheduler job for a call that was submitted to a `ThreadPoolExecutor`."""

    def __init__(self, thread: Any, future: Any, function: Callable[[], Any]) -> None:
        super().__init__(thread)
        self._future = future
        self._function = function
        self._running = False

    def run(self) -> None:
        """Call the function and store the outcome in the future, unless that was cancelled."""
        if not self._running and not self._future.set_running_or_notify_cancel():
            return
        self._running = True
        try:
            result = self._function()
        except Unwind:
            raise
        except BaseException as error:
            self._future.set_exception(error)
        else:
            self._future.set_result(result)

    def on_finished(self) -> None:
        """Fail the future if the call was terminated, so that waiting code gets an error."""
        super().on_finished()
        if not self._future.done():
            self._future.set_exception(RuntimeError(TERMINATED_MESSAGE))


class _Future(concurrent.futures.Future[Any]):
    """A future whose call runs while code waits for the result, for at most the wait's timeout."""

    call: Job

    def result(self, timeout: float | None = None) -> Any:
        self._await(timeout)
        return super().result(timeout and 0)

    def exception(self, timeout: float | None = None) -> BaseException | None:
        self._await(timeout)
        return super().exception(timeout and 0)

    def _await(self, timeout: float | None) -> None:
        SCHEDULER.wait(super().done, timeout and max(timeout, 0), of=self.call)

    done = locks.yielding(concurrent.futures.Future.done)


def _submit(self: Any, function: Callable[..., Any], /, *arguments: Any, **options: Any) -> Any:
    if self._shutdown:
        raise RuntimeError("cannot schedule new futures after shutdown")
    future = _Future()
    name = f"{self._thread_name_prefix or 'ThreadPoolExecutor'}_0"
    worker = threading.Thread(name=name)
    future.call = _PoolCall(worker, future, lambda: function(*arguments, **options))
    SCHEDULER.start(future.call)
    _calls_of(self).add(future)
    return future


def _shut_down(self: Any, wait: bool = True, *, cancel_futures: bool = False) -> None:
    self._shutdown = True
    calls = list(_calls_of(self))
    if cancel_futures:
        for future in calls:
            future.cancel()
    if wait:
        concurrent.futures.wait(calls)


def _calls_of(pool: Any) -> weakref.WeakSet[Any]:
    calls: weakref.WeakSet[Any] = vars(pool).setdefault("_sandbox_calls", weakref.WeakSet())
    return calls
