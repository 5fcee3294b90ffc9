"""Whose turn it is, where all share one stack.

A thread runs on top of what started it, or, if that is going to wait for a time that it names, on
top of this wait. Timers and alarms ring on top of whoever looks at the time, at a lock or at what
others do, or waits; and in the middle of computing (`interrupts`).

What runs on top comes to its end before what is below goes on, with three exceptions. A thread that
waits where it could as well begin anew is put off until its wait is over. One that was given a time
is ended when this is over. And an error from the agent's own handler of a signal goes through all
threads to the agent.

All times are nanoseconds of the guest's clock, so every order is a function of what agents do.
"""

from __future__ import annotations

import sys
from collections import deque
from collections.abc import Callable
from functools import partial

from pymw_bridge.interpreter.guest.alarms import Alarm, Alarms
from pymw_bridge.interpreter.guest.bytecode import can_begin_again, will_limit

NOBODY = "nothing can end this wait: there is only one thread in the sandbox"
BESIDE = "this thread waits for an agent that stands still: nothing runs beside an agent"
ENDED = "this call was ended at the time-out of an earlier wait: nothing runs beside an agent"

SECOND = 10**9
GRACE = SECOND // 4
"""How long an agent computes before a thread that should have its turn in a wait has it anyway."""
LONG = 0.25
"""Seconds from which on a wait gives others this time; in a shorter one they come to their end."""
IDLE = SECOND
"""How long a thread may wait in all while the agent could go on."""
BUSY = 2_000
"""A round of a loop that does nothing but look at an event takes less."""
POLITE = SECOND // 20
"""How long a timer waits for the end of a `with lock:`, or of what another timer does."""
MOST_SKIPPED = 200


class Control(BaseException):
    """What unwinds threads; nobody but this module catches it."""


class PutOff(Control):
    """Begin this thread anew at a time, or, if somebody can wake it, when something has changed."""

    def __init__(self, until: int | None, wakes: bool) -> None:
        self.until, self.wakes = until, wakes


class Ended(Control):
    """The time that a job was given is over."""

    def __init__(self, job: Job) -> None:
        self.job = job


class Passed(Control):
    """An error for the agent itself, on its way through threads."""

    def __init__(self, error: BaseException) -> None:
        self.error = error


class Job:
    """What is started and runs once: a thread, or a call given to a pool."""

    over = False  # it has come to its end, or never will
    quiet = False  # it can be seen only by asking, so nothing has to be interrupted for it
    patient = True  # whoever is below waits for it, for as long as it takes
    idle = looks = looked = 0
    fresh = True  # it has not begun yet
    waits = False  # it begins with a wait, so it keeps nobody when it begins
    brief = False  # others let it come to its end
    deaf = False  # nothing ends its wait but the time
    alarm: Alarm | None = None
    limit: Alarm | None = None
    began: int | None = None  # from when on the wait counts that it begins with
    until: int | None = None  # the end of the wait in which it was put off
    resumes = False
    seen = 0  # the changes that it knows

    def run(self) -> None:
        """Do it; `Control` must pass."""
        raise NotImplementedError

    def end(self) -> None:
        """The time that it was given is over."""

    def leave(self) -> None:
        """It is over."""


class Turns:
    """The one stack of a guest, and all that wants to run on it."""

    def __init__(self) -> None:
        self.clock: Callable[[], int] = lambda: 0
        self.let_pass: Callable[[int], None] = lambda nanoseconds: None
        self.alarms = Alarms()
        self.current: Job | None = None
        self.changes = 0
        self.locked = 0
        self._fresh: deque[Job] = deque()
        self._sleepers: list[Job] = []
        self._ended: list[Job] = []
        self._beat = self._rang = 0
        self._given: tuple[int | None, bool] = (None, False)  # limit and patience for who begins

    # What happens at a time.

    def time(self) -> int:
        """The time, after all that is due has happened."""
        now = self.clock()
        if not self.alarms.is_due(now):
            return now
        while self._happen(now, polite=True):
            pass
        return self.clock()

    def look(self) -> None:
        """Let happen what is due."""
        if self.alarms.next is not None:
            self.time()

    def _happen(self, now: int, polite: bool = False) -> bool:
        if not self.alarms.is_due(now):
            return False
        alarm = self.alarms.first()
        if polite and not alarm.of_agent and self._is_engaged(now, alarm):
            return False
        self.alarms.drop(alarm)
        self._rang = now
        alarm.action()
        return True

    def _is_engaged(self, now: int, alarm: Alarm) -> bool:
        if self.current is not None and self.current.brief and now < self._rang + POLITE:
            return True
        return self.locked > 0 and now < alarm.when + POLITE

    def beat(self, events: int) -> int:
        """Look in the middle of computing; returns how many events to skip until the next look."""
        now = self.clock()
        if self.alarms.is_due(now):
            sys.call_tracing(self.time, ())  # what runs on top can be interrupted too
            now = self.clock()
        each = max((now - self._beat) // events, 1)
        self._beat = now
        left = (self.alarms.next or now) - now
        return min(max(left // each // 2, 1), MOST_SKIPPED) if left > 0 else MOST_SKIPPED

    # Who runs.

    def start(self, job: Job) -> None:
        """Run a job now, or when it is known how long it may take; in the end without knowing."""
        job.began = self._rang = self.clock()
        if job.waits or not (self.locked or will_limit(sys._getframe(1))):
            self.begin(job)
        else:
            job.alarm = self.alarms.at(job.began + GRACE, partial(self.begin, job))
            self._fresh.append(job)

    def ask(self) -> None:
        """Somebody asks how far the others are: those who can run do so."""
        self.look()
        if self.current is None and (self._fresh or self._sleepers):
            while (job := self._runnable()) is not None:
                self.begin(job)

    def finish(self) -> None:
        """The agent is done for now: who can run does so before its next move."""
        while (job := self._runnable()) is not None:
            try:
                self.begin(job)
            except BaseException:  # of a handler of signals, for an agent that is not there
                sys.excepthook(*sys.exc_info())

    def _runnable(self) -> Job | None:
        while self._fresh:
            job = self._fresh.popleft()
            if job.fresh and not job.over:
                return job
        for job in self._sleepers:
            if job.seen != self.changes:
                return job
        return None

    def begin(self, job: Job, *, alone: bool = False) -> None:
        """Run a job on top, until its end, until it is put off, or until who waits has enough.

        It shares what time it is given with those that have not begun, unless it is asked for
        ``alone``.
        """
        self._take(job)
        below = self.current, self.locked, self._given
        limit, patient = self._given
        if job.brief:
            limit = None
        if limit is not None and not alone:
            now = self.clock()
            limit = now + (limit - now) // (len(self._fresh) + 1)
        job.patient = patient and (self.current is None or self.current.patient)
        job.seen = self.changes
        self.current, self.locked, self._given = job, 0, (None, False)
        if limit is not None:
            job.limit = self.alarms.at(limit, partial(self._end, job))
        try:
            job.run()
        except PutOff as wait:
            self._put_off(job, wait)
        except Ended as end:
            job.end()
            self._ended.append(job)
            if end.job is not job:
                raise
        except Passed as passed:
            self.close(job)
            if below[0] is None:
                raise passed.error from None
            raise
        else:
            self.close(job)
        finally:
            self.alarms.drop(job.limit)
            self.current, self.locked, self._given = below

    def _end(self, job: Job) -> None:
        job.limit = self.alarms.at(
            self.clock() + SECOND // 1_000, partial(self._end, job)
        )  # if it stays
        raise Ended(job)

    def _take(self, job: Job) -> None:
        self.alarms.drop(job.alarm)
        job.alarm, job.fresh = None, False
        if job in self._sleepers:
            self._sleepers.remove(job)

    def close(self, job: Job) -> None:
        """Have done with a job."""
        self._take(job)
        if not job.over:
            job.over = True
            job.leave()

    def _put_off(self, job: Job, wait: PutOff) -> None:
        job.until, job.resumes = wait.until, True
        if wait.until is not None:
            job.alarm = self.alarms.at(wait.until, partial(self.begin, job), quiet=job.quiet)
        if wait.wakes and not (job.deaf and wait.until is not None):
            job.seen = self.changes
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
        """Let others go on until ``done()``; whether it is, when the time is over.

        Nobody can end a wait that does not ``wake``. In one for the end ``of`` a job, or one that
        is `LONG`, others are ended when the time is over.
        """
        if done():
            return True
        until = self._until(seconds, wakes)
        if self.current is None and (seconds is None or of is not None or not wakes):
            while self._ended:  # whoever waits again has told them to stop, or asks in vain
                self.close(self._ended.pop())
        given = self._given
        if until is None:
            self._given = None, True
        elif of is not None or (seconds is not None and seconds >= LONG):
            self._given = until, True
        else:
            self._given = None, False
        try:
            if of is not None and of.fresh:
                self.begin(of, alone=True)
            while not done():
                if not self._step(until):
                    return done()
            return True
        finally:
            self._given = given

    def sleep(self, nanoseconds: int) -> None:
        """Let time pass."""
        if self.alarms.next is None and not (self.current or self._fresh or self._sleepers):
            self.let_pass(nanoseconds)
            return
        seconds = nanoseconds / SECOND
        if seconds < LONG:
            self.ask()
        self.wait(lambda: False, seconds, wakes=False)

    def _until(self, seconds: float | None, wakes: bool) -> int | None:
        """The end of a wait that begins now; `PutOff` if it can be waited for from outside."""
        now, job = self.clock(), self.current
        length = None if seconds is None else round(seconds * SECOND)
        if job is None or length == 0 or not can_begin_again(sys._getframe(1), _BEGIN):
            return None if length is None else now + length
        until = None if length is None else (job.began or now) + length
        if job.resumes and job.until is not None and now >= job.until:
            job.resumes = False
            return job.until
        if job.resumes and job.seen == self.changes:
            until = job.until
        job.began = None
        raise PutOff(until, wakes)

    def _step(self, until: int | None) -> bool:
        """Let one thing happen, or time pass; False if the time is over."""
        now = self.clock()
        if until is not None and now >= until:
            return False
        if self._happen(now):
            return True
        job = self._runnable()
        if job is not None:
            self.begin(job)
            return True
        times = [time for time in (self.alarms.next, until) if time is not None]
        if not times:
            raise RuntimeError(NOBODY)
        self._idle(min(times) - now)
        self.let_pass(min(times) - now)
        return True

    def _idle(self, length: int) -> None:
        job = self.current
        if job is not None and not job.patient:
            job.idle += length
            if job.idle > IDLE:
                raise RuntimeError(BESIDE)

    def look_in_vain(self) -> None:
        """An event is not set; a thread that only looks until the agent sets it waits, too."""
        job = self.current
        if job is None or self.alarms.next is not None:
            return
        job.looks += 1
        if job.looks % 1_000 == 0:
            now = self.clock()
            if now - job.looked < 1_000 * BUSY:
                self._idle(now - job.looked)
            job.looked = now

    def tell_agent(self, function: Callable[[], None]) -> None:
        """Call what belongs to the agent; what it raises goes through all threads."""
        try:
            function()
        except Control:
            raise
        except BaseException as error:
            if self.current is None:
                raise
            raise Passed(error) from None


_BEGIN = Turns.begin.__code__
TURNS = Turns()
