"""Deterministic scheduler for the guest's emulated threads and timers, which share one stack.

Starting a thread normally runs it at once, like a function call. If the starting code is about to
wait with a timeout, the thread runs during that wait instead. The timeout can then act as the
thread's time limit. Timers and alarms fire when code reads the clock, uses a lock, checks on
another thread or waits. They also fire during long computations (see `interrupts`).

A thread finishes before its caller continues, with three exceptions:

- A waiting thread that can safely be restarted is removed from the stack by an exception. It runs
  again from the beginning when its wait ends.
- A thread with a time limit is terminated when the limit expires.
- An exception from the agent's signal handler unwinds all threads and reaches the agent's main
  thread.

All times are nanoseconds on the guest's clock, so the order of events depends only on what the
agent does.
"""

from __future__ import annotations

import sys
from collections import deque
from collections.abc import Callable
from functools import partial

from pymw_bridge.interpreter.guest.alarms import Alarm, Alarms
from pymw_bridge.interpreter.guest.bytecode import can_restart, will_wait_with_timeout

DEADLOCK_MESSAGE = "nothing can end this wait: there is only one thread in the sandbox"
BLOCKED_THREAD_MESSAGE = (
    "this thread waits for an agent that stands still: nothing runs beside an agent"
)
TERMINATED_MESSAGE = (
    "this call was ended at the time-out of an earlier wait: nothing runs beside an agent"
)

SECOND = 10**9
START_DELAY = SECOND // 4
"""Maximum nanoseconds by which the start of an emulated thread is postponed.

A start is postponed when the code that created the thread is expected to wait for it with a
timeout.
"""
LONG_WAIT_SECONDS = 0.25
"""Minimum timeout, in seconds, at which a wait also acts as a time limit for the other threads.

During a shorter wait, other threads run to completion.
"""
MAX_IDLE = SECOND
"""Maximum total nanoseconds that a thread may wait while it blocks the agent's main thread."""
BUSY_WAIT_THRESHOLD = 2_000
"""Nanoseconds per iteration below which a loop that polls an event counts as busy-waiting."""
MAX_TIMER_DELAY = SECOND // 20
"""Maximum nanoseconds that a timer is delayed by a `with lock:` block or by another timer."""
MAX_SKIPPED_EVENTS = 200


class Unwind(BaseException):
    """Base of the exceptions that unwind emulated threads. Only the scheduler handles them."""


class Deferred(Unwind):
    """Unwinds a waiting thread so that the scheduler can restart the thread later.

    The thread restarts at the time `until`. If `wakes` is true, it also restarts when a lock or
    condition changes.
    """

    def __init__(self, until: int | None, wakes: bool) -> None:
        self.until, self.wakes = until, wakes


class TimeLimitExpired(Unwind):
    """Unwinds a thread or pool call whose time limit has expired."""

    def __init__(self, job: Job) -> None:
        self.job = job


class SignalError(Unwind):
    """Carries a signal handler's exception through all nested threads to the main thread."""

    def __init__(self, error: BaseException) -> None:
        self.error = error


class Job:
    """A unit of work for the scheduler: a thread, or a call submitted to a thread pool."""

    finished = False  # The job has finished or has been abandoned.
    quiet = False  # Its effect is visible only by polling, so it need not interrupt running code.
    awaited = True  # The code below it on the stack is waiting for it to finish.
    idle = polls = last_polled = 0
    unstarted = True  # It has not started yet.
    starts_with_wait = False  # It begins with a wait, so starting it delays no other code.
    unlimited = False  # It is allowed to run to completion, without a time limit.
    timeout_only = False  # Only the timeout can end its wait.
    alarm: Alarm | None = None
    limit: Alarm | None = None
    began: int | None = None  # The time from which its initial wait is measured.
    until: int | None = None  # The end of the wait during which it was unwound.
    resumes = False
    seen_changes = 0  # The scheduler's `changes` counter when the job last ran.

    def run(self) -> None:
        """Do the job's work. Implementations must let `Unwind` exceptions propagate."""
        raise NotImplementedError

    def on_time_limit(self) -> None:
        """A hook for subclasses."""

    def on_finished(self) -> None:
        """A clean-up hook for subclasses."""


class Scheduler:
    """Runs a sandboxed program's emulated threads and timers on a single call stack."""

    def __init__(self) -> None:
        self.clock: Callable[[], int] = lambda: 0
        self.advance_clock: Callable[[int], None] = lambda nanoseconds: None
        self.alarms = Alarms()
        self.current: Job | None = None
        self.changes = 0
        self.locked = 0
        self._unstarted: deque[Job] = deque()
        self._sleepers: list[Job] = []
        self._ended: list[Job] = []
        self._last_poll = self._last_fired = 0
        # The next job's deadline, and whether the code below it waits for it.
        self._next_limit: tuple[int | None, bool] = (None, False)

    # Alarms.

    def time(self) -> int:
        """Run all timer callbacks that are due, and return the current time in nanoseconds."""
        now = self.clock()
        if not self.alarms.is_due(now):
            return now
        while self._fire_next(now, may_delay=True):
            pass
        return self.clock()

    def fire_due(self) -> None:
        """Run all timer callbacks that are due. The clock is read only if a timer is pending."""
        if self.alarms.next is not None:
            self.time()

    def _fire_next(self, now: int, may_delay: bool = False) -> bool:
        if not self.alarms.is_due(now):
            return False
        alarm = self.alarms.first()
        if may_delay and not alarm.of_agent and self._must_delay(now, alarm):
            return False
        self.alarms.drop(alarm)
        self._last_fired = now
        alarm.action()
        return True

    def _must_delay(self, now: int, alarm: Alarm) -> bool:
        if (
            self.current is not None
            and self.current.unlimited
            and now < self._last_fired + MAX_TIMER_DELAY
        ):
            return True
        return self.locked > 0 and now < alarm.when + MAX_TIMER_DELAY

    def poll(self, events: int) -> int:
        """Run the timer callbacks that have become due while the agent's code is computing.

        `events` is the number of `sys.monitoring` events since the previous call. Return the number
        of events to skip before the next call.
        """
        now = self.clock()
        if self.alarms.is_due(now):
            # Keeps monitoring active, so that nested jobs can be interrupted too.
            sys.call_tracing(self.time, ())
            now = self.clock()
        per_event = max((now - self._last_poll) // events, 1)
        self._last_poll = now
        left = (self.alarms.next or now) - now
        return (
            min(max(left // per_event // 2, 1), MAX_SKIPPED_EVENTS)
            if left > 0
            else MAX_SKIPPED_EVENTS
        )

    # Running jobs.

    def start(self, job: Job) -> None:
        """Start an emulated thread, or postpone its start.

        The start is postponed if the calling code is inside a `with lock:` block or is expected to
        wait with a timeout. A thread whose first action is a wait is never postponed.

        A postponed thread runs during the caller's next wait, whose timeout can become the thread's
        time limit (see `wait`). If no wait begins within `START_DELAY`, the thread starts without a
        limit.
        """
        job.began = self._last_fired = self.clock()
        if job.starts_with_wait or not (self.locked or will_wait_with_timeout(sys._getframe(1))):
            self.begin(job)
        else:
            job.alarm = self.alarms.at(job.began + START_DELAY, partial(self.begin, job))
            self._unstarted.append(job)

    def run_pending(self) -> None:
        """Run the due timer callbacks and, on the main thread, all runnable threads."""
        self.fire_due()
        if self.current is None and (self._unstarted or self._sleepers):
            while (job := self._runnable()) is not None:
                self.begin(job)

    def finish(self) -> None:
        """Run emulated threads until none of them can continue.

        The guest calls this after each call into the agent's code, so that the threads run before
        the agent's next move.
        """
        while (job := self._runnable()) is not None:
            try:
                self.begin(job)
            # Raised by a signal handler, but the agent's call has already returned.
            except BaseException:
                sys.excepthook(*sys.exc_info())

    def _runnable(self) -> Job | None:
        while self._unstarted:
            job = self._unstarted.popleft()
            if job.unstarted and not job.finished:
                return job
        for job in self._sleepers:
            if job.seen_changes != self.changes:
                return job
        return None

    def begin(self, job: Job, *, alone: bool = False) -> None:
        """Run a thread as a nested call until it finishes, has to wait or runs out of time.

        If the caller is in a wait that imposes a time limit, the remaining time is split equally
        between this thread and all unstarted threads. If `alone` is true, this thread gets all of
        the remaining time.
        """
        self._unschedule(job)
        saved = self.current, self.locked, self._next_limit
        limit, awaited = self._next_limit
        if job.unlimited:
            limit = None
        if limit is not None and not alone:
            now = self.clock()
            limit = now + (limit - now) // (len(self._unstarted) + 1)
        job.awaited = awaited and (self.current is None or self.current.awaited)
        job.seen_changes = self.changes
        self.current, self.locked, self._next_limit = job, 0, (None, False)
        if limit is not None:
            job.limit = self.alarms.at(limit, partial(self._end, job))
        try:
            job.run()
        except Deferred as wait:
            self._defer(job, wait)
        except TimeLimitExpired as end:
            job.on_time_limit()
            self._ended.append(job)
            if end.job is not job:
                raise
        except SignalError as passed:
            self.close(job)
            if saved[0] is None:
                raise passed.error from None
            raise
        else:
            self.close(job)
        finally:
            self.alarms.drop(job.limit)
            self.current, self.locked, self._next_limit = saved

    def _end(self, job: Job) -> None:
        job.limit = self.alarms.at(
            self.clock() + SECOND // 1_000, partial(self._end, job)
        )  # Repeat if the job catches the exception.
        raise TimeLimitExpired(job)

    def _unschedule(self, job: Job) -> None:
        self.alarms.drop(job.alarm)
        job.alarm, job.unstarted = None, False
        if job in self._sleepers:
            self._sleepers.remove(job)

    def close(self, job: Job) -> None:
        """Mark the job as finished, unschedule it and call its clean-up hook."""
        self._unschedule(job)
        if not job.finished:
            job.finished = True
            job.on_finished()

    def _defer(self, job: Job, wait: Deferred) -> None:
        job.until, job.resumes = wait.until, True
        if wait.until is not None:
            job.alarm = self.alarms.at(wait.until, partial(self.begin, job), quiet=job.quiet)
        if wait.wakes and not (job.timeout_only and wait.until is not None):
            job.seen_changes = self.changes
            self._sleepers.append(job)

    # Waiting.

    def wait(
        self,
        done: Callable[[], bool],
        seconds: float | None = None,
        *,
        wakes: bool = True,
        of: Job | None = None,
    ) -> bool:
        """Run other threads until `done()` is true or `seconds` have passed. Return `done()`.

        - `wakes`: False if other threads cannot end the wait, as with `sleep`.
        - `of`: the thread or thread pool call whose completion is awaited, if any.

        Threads that run during the wait are terminated at the timeout if `of` is given. They are
        also terminated if `seconds` is at least `LONG_WAIT_SECONDS`.
        """
        if done():
            return True
        until = self._deadline(seconds, wakes)
        if self.current is None and (seconds is None or of is not None or not wakes):
            # A caller that waits again has either asked these terminated jobs to stop, or would
            # wait for jobs that can never finish.
            while self._ended:
                self.close(self._ended.pop())
        saved = self._next_limit
        if until is None:
            self._next_limit = None, True
        elif of is not None or (seconds is not None and seconds >= LONG_WAIT_SECONDS):
            self._next_limit = until, True
        else:
            self._next_limit = None, False
        try:
            if of is not None and of.unstarted:
                self.begin(of, alone=True)
            while not done():
                if not self._step(until):
                    return done()
            return True
        finally:
            self._next_limit = saved

    def sleep(self, nanoseconds: int) -> None:
        """Advance the virtual clock, running other emulated threads and timers in the meantime."""
        if self.alarms.next is None and not (self.current or self._unstarted or self._sleepers):
            self.advance_clock(nanoseconds)
            return
        seconds = nanoseconds / SECOND
        if seconds < LONG_WAIT_SECONDS:
            self.run_pending()
        self.wait(lambda: False, seconds, wakes=False)

    def _deadline(self, seconds: float | None, wakes: bool) -> int | None:
        """Return the deadline of a wait that starts now, or None if the wait has no timeout.

        If the current emulated thread can safely be restarted, raise `Deferred` to remove it from
        the stack until the wait ends.
        """
        now, job = self.clock(), self.current
        length = None if seconds is None else round(seconds * SECOND)
        if job is None or length == 0 or not can_restart(sys._getframe(1), _BEGIN):
            return None if length is None else now + length
        until = None if length is None else (job.began or now) + length
        if job.resumes and job.until is not None and now >= job.until:
            job.resumes = False
            return job.until
        if job.resumes and job.seen_changes == self.changes:
            until = job.until
        job.began = None
        raise Deferred(until, wakes)

    def _step(self, until: int | None) -> bool:
        """Fire one timer, run one thread or advance the clock. Return False after `until`."""
        now = self.clock()
        if until is not None and now >= until:
            return False
        if self._fire_next(now):
            return True
        job = self._runnable()
        if job is not None:
            self.begin(job)
            return True
        times = [time for time in (self.alarms.next, until) if time is not None]
        if not times:
            raise RuntimeError(DEADLOCK_MESSAGE)
        self._idle(min(times) - now)
        self.advance_clock(min(times) - now)
        return True

    def _idle(self, length: int) -> None:
        job = self.current
        if job is not None and not job.awaited:
            job.idle += length
            if job.idle > MAX_IDLE:
                raise RuntimeError(BLOCKED_THREAD_MESSAGE)

    def record_failed_poll(self) -> None:
        """Record that `Event.is_set` returned False, in order to detect busy-waiting.

        If a thread polls in a tight loop while no timer is pending, the loop counts towards the
        thread's limit on waiting time (`MAX_IDLE`).
        """
        job = self.current
        if job is None or self.alarms.next is not None:
            return
        job.polls += 1
        if job.polls % 1_000 == 0:
            now = self.clock()
            if now - job.last_polled < 1_000 * BUSY_WAIT_THRESHOLD:
                self._idle(now - job.last_polled)
            job.last_polled = now

    def call_handler(self, function: Callable[[], None]) -> None:
        """Call a signal handler, and send any exception from it to the agent's main thread."""
        try:
            function()
        except Unwind:
            raise
        except BaseException as error:
            if self.current is None:
                raise
            raise SignalError(error) from None


_BEGIN = Scheduler.begin.__code__
SCHEDULER = Scheduler()
