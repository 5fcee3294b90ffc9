"""Emulates the `signal` module. A guest receives signals only from its own interval timers."""

from __future__ import annotations

import signal
import sys
from collections.abc import Callable
from functools import partial
from math import ceil, isnan
from typing import Any

from pymw_bridge.interpreter.guest.alarms import Alarm
from pymw_bridge.interpreter.guest.bytecode import is_image_code
from pymw_bridge.interpreter.guest.scheduler import SCHEDULER, SECOND

_TIMERS = ("ITIMER_REAL", "ITIMER_VIRTUAL", "ITIMER_PROF")  # The index is the constant's value.
_MAX_SECONDS = 2**31


class _Timer:
    """An interval timer that calls a signal handler once or repeatedly."""

    delivered = 0  # The number of signals that all timers together have delivered.

    def __init__(self, deliver: Callable[[], None]) -> None:
        self._deliver = deliver
        self._alarm: Alarm | None = None
        self._interval = 0.0
        self._in_handler = False

    def set(self, seconds: float, interval: float = 0.0) -> tuple[float, float]:
        """Start the timer, or stop it if `seconds` is 0. Return the old `(delay, interval)`."""
        before = self.remaining()
        SCHEDULER.alarms.drop(self._alarm)
        self._alarm, self._interval = None, interval
        if seconds > 0:
            self._set_for(SCHEDULER.clock() + ceil(seconds * SECOND))
        return before

    def remaining(self) -> tuple[float, float]:
        """Return the seconds until the timer next fires, and its repeat interval."""
        if self._alarm is None:
            return 0.0, 0.0
        return max(self._alarm.when - SCHEDULER.clock(), 1_000) / SECOND, self._interval

    def _set_for(self, when: int) -> None:
        self._alarm = SCHEDULER.alarms.at(when, self._signal, of_agent=True)

    def _signal(self) -> None:
        alarm, self._alarm = self._alarm, None
        if alarm is not None and self._interval > 0:
            self._set_for(max(alarm.when + ceil(self._interval * SECOND), SCHEDULER.clock()))
        if self._in_handler:
            # A signal that arrives while its handler is running is merged with the current one.
            return
        _Timer.delivered += 1
        self._in_handler = True
        try:
            SCHEDULER.call_handler(self._deliver)
        finally:
            self._in_handler = False


def install() -> None:
    """Replace the handler and timer functions of the `signal` module with emulations."""
    handlers: dict[int, Any] = {}

    def get_handler(number: int, /) -> Any:
        return handlers.get(number, signal.SIG_DFL)

    def set_handler(number: int, handler: Any, /) -> Any:
        if SCHEDULER.current is not None:
            raise ValueError("signal only works in main thread of the main interpreter")
        if not callable(handler) and handler not in (signal.SIG_DFL, signal.SIG_IGN):
            raise TypeError(
                "signal handler must be signal.SIG_IGN, signal.SIG_DFL, or a callable object"
            )
        before = get_handler(number)
        handlers[number] = handler
        return before

    def deliver(number: signal.Signals) -> None:
        handler = get_handler(number)
        if handler == signal.SIG_DFL:
            raise SystemExit(f"{number.name} came, and no handler was set for it")
        if callable(handler):
            handler(int(number), _interrupted_frame())

    numbers = (signal.SIGALRM, signal.SIGVTALRM, signal.SIGPROF)
    timers = [_Timer(partial(deliver, number)) for number in numbers]
    module: Any = signal
    module.ItimerError = OSError
    for number, name in enumerate(_TIMERS):
        setattr(module, name, number)
    module.signal, module.getsignal = set_handler, get_handler
    module.siginterrupt = lambda number, flag: None
    module.pause = _pause
    _replace_timers(module, timers)


def _replace_timers(module: Any, timers: list[_Timer]) -> None:
    def timer(which: int) -> _Timer:
        if which not in range(len(timers)):
            raise OSError(22, "Invalid argument")
        return timers[which]

    def setitimer(which: int, seconds: float, interval: float = 0.0, /) -> tuple[float, float]:
        for length in (seconds, interval):
            if isnan(length):
                raise ValueError("Invalid value NaN (not a number)")
            if length < 0:
                raise OSError(22, "Invalid argument")
            if length > _MAX_SECONDS:
                raise OverflowError("timestamp too large to convert to C PyTime_t")
        return timer(which).set(seconds, interval)

    def alarm(seconds: int, /) -> int:
        if not hasattr(seconds, "__index__"):
            name = type(seconds).__name__
            raise TypeError(f"'{name}' object cannot be interpreted as an integer")
        return ceil(timers[0].set(min(int(seconds) % 2**32, _MAX_SECONDS))[0])

    module.alarm, module.setitimer = alarm, setitimer
    module.getitimer = lambda which: timer(which).remaining()


def _pause() -> None:
    delivered = _Timer.delivered
    SCHEDULER.wait(lambda: _Timer.delivered != delivered, wakes=False)


def _interrupted_frame() -> Any:
    """Return the innermost stack frame of the agent's own code, which the signal interrupted."""
    frame = sys._getframe(1)
    while frame.f_back is not None and is_image_code(frame.f_code.co_filename):
        frame = frame.f_back
    return frame
