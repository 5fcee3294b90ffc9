"""Signals for a program that gets none but those of its own alarm clocks."""

from __future__ import annotations

import signal
import sys
from collections.abc import Callable
from functools import partial
from math import ceil, isnan
from typing import Any

from pymw_bridge.interpreter.guest.alarms import Alarm
from pymw_bridge.interpreter.guest.bytecode import is_baked
from pymw_bridge.interpreter.guest.scheduler import SECOND, TURNS

_TIMERS = ("ITIMER_REAL", "ITIMER_VIRTUAL", "ITIMER_PROF")  # by their number
_LONGEST = 2**31


class _Timer:
    """An alarm clock that sends a signal: when it rings next, and how often from then on."""

    rung = 0  # how often any of them did

    def __init__(self, ring: Callable[[], None]) -> None:
        self._ring = ring
        self._alarm: Alarm | None = None
        self._interval = 0.0
        self._rings = False

    def set(self, seconds: float, interval: float = 0.0) -> tuple[float, float]:
        """Set it, or stop it with 0; returns what was left."""
        before = self.left()
        TURNS.alarms.drop(self._alarm)
        self._alarm, self._interval = None, interval
        if seconds > 0:
            self._set_for(TURNS.clock() + ceil(seconds * SECOND))
        return before

    def left(self) -> tuple[float, float]:
        """Seconds until it rings, and between two rings."""
        if self._alarm is None:
            return 0.0, 0.0
        return max(self._alarm.when - TURNS.clock(), 1_000) / SECOND, self._interval

    def _set_for(self, when: int) -> None:
        self._alarm = TURNS.alarms.at(when, self._signal, of_agent=True)

    def _signal(self) -> None:
        alarm, self._alarm = self._alarm, None
        if alarm is not None and self._interval > 0:
            self._set_for(max(alarm.when + ceil(self._interval * SECOND), TURNS.clock()))
        if self._rings:
            return  # a signal that comes while its handler runs is the same signal
        _Timer.rung += 1
        self._rings = True
        try:
            TURNS.tell_agent(self._ring)
        finally:
            self._rings = False


def install() -> None:
    """Put the stand-ins in the place of what they stand for."""
    handlers: dict[int, Any] = {}

    def get_handler(number: int, /) -> Any:
        return handlers.get(number, signal.SIG_DFL)

    def set_handler(number: int, handler: Any, /) -> Any:
        if TURNS.current is not None:
            raise ValueError("signal only works in main thread of the main interpreter")
        if not callable(handler) and handler not in (signal.SIG_DFL, signal.SIG_IGN):
            raise TypeError(
                "signal handler must be signal.SIG_IGN, signal.SIG_DFL, or a callable object"
            )
        before = get_handler(number)
        handlers[number] = handler
        return before

    def ring(number: signal.Signals) -> None:
        handler = get_handler(number)
        if handler == signal.SIG_DFL:
            raise SystemExit(f"{number.name} came, and no handler was set for it")
        if callable(handler):
            handler(int(number), _interrupted())

    numbers = (signal.SIGALRM, signal.SIGVTALRM, signal.SIGPROF)
    timers = [_Timer(partial(ring, number)) for number in numbers]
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
            if length > _LONGEST:
                raise OverflowError("timestamp too large to convert to C PyTime_t")
        return timer(which).set(seconds, interval)

    def alarm(seconds: int, /) -> int:
        if not hasattr(seconds, "__index__"):
            name = type(seconds).__name__
            raise TypeError(f"'{name}' object cannot be interpreted as an integer")
        return ceil(timers[0].set(min(int(seconds) % 2**32, _LONGEST))[0])

    module.alarm, module.setitimer = alarm, setitimer
    module.getitimer = lambda which: timer(which).left()


def _pause() -> None:
    rung = _Timer.rung
    TURNS.wait(lambda: _Timer.rung != rung, wakes=False)


def _interrupted() -> Any:
    """The frame of the agent's that a signal interrupted."""
    frame = sys._getframe(1)
    while frame.f_back is not None and is_baked(frame.f_code.co_filename):
        frame = frame.f_back
    return frame
