"""A sampling profiler that reports where a guest's program is, for calls that never return.

A guest that runs out of fuel cannot be inspected, so the sampler writes every sample immediately.
The last sample summarises the recent ones. The sampler raises no exception in the program, so an
`except:` clause cannot stop it.

Samples are taken at regular intervals, and before each of the first few runs of every source line.
The per-line samples find a line that never returns from C code, where `sys.monitoring` reports
nothing. The sampled time is divided into `PERIODS` periods, and each line is sampled once more in
every period.

A sample is one line of JSON, `[nanoseconds, frames]`. The frames are those of the program's own
files, outermost first. Each frame is `[file, function, line, is_old, low, high]`:

- `function` is the qualified name, such as `Agent.chooseAction`.
- `is_old` is true if the call began before the previous period.
- `low` and `high` are the first and last source line that the call ran in this period and the
  previous one.
"""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Callable
from functools import cache
from types import CodeType, FrameType
from typing import Any

from pymw_bridge.interpreter.guest.bytecode import is_image_code

PERIODS = 8
MAX_FRAMES = 24
_OUTER_FRAMES = 16
_SAMPLES_PER_PERIOD = 8
_FIRST_RUNS = 8
_MAX_SKIPPED_EVENTS = 512  # Reading the clock costs as much as about 100 events.
_TOOL = 3  # A `sys.monitoring` tool ID that is not reserved for any kind of tool.


class _Call:
    """A function call on the stack, with the range of lines that it ran in each sampling period."""

    def __init__(self, frame: FrameType, period: int) -> None:
        self.frame = frame
        self._first_period = period
        self._line = frame.f_code.co_firstlineno
        self._ranges: dict[int, tuple[int, int]] = {}

    def observe(self, period: int) -> list[Any]:
        """Record the call's current line, and return the call as a frame of a sample."""
        code = self.frame.f_code
        line = self._line = self.frame.f_lineno or self._line
        low, high = self._ranges.get(period, (line, line))
        self._ranges[period] = current = min(low, line), max(high, line)
        lines = (*current, *self._ranges.get(period - 1, ()))
        is_old = self._first_period < period - 1
        file = _real_path(code.co_filename)
        return [file, code.co_qualname, line, is_old, min(lines), max(lines)]


class Sampler:
    """Samples the stack for about `duration` nanoseconds of `clock`, and writes each sample.

    Sampling cannot be stopped, so the guest is of no further use.
    """

    def __init__(
        self, clock: Callable[[], int], write: Callable[[str], None], duration: int
    ) -> None:
        python: Any = sys
        self._monitoring = python.monitoring
        self._clock, self._write = clock, write
        self._period_length = max(duration // PERIODS, 1)
        self._interval = self._period_length // _SAMPLES_PER_PERIOD
        self._began = clock()
        self._period = self._last_poll = self._last_sample = 0
        self._step = self._left = 1
        self._calls: list[_Call] = []
        self._runs: dict[tuple[str, int], int] = {}

    def start(self) -> None:
        monitoring, events = self._monitoring, self._monitoring.events
        monitoring.use_tool_id(_TOOL, "sampler")
        monitoring.register_callback(_TOOL, events.LINE, self._on_line)
        for event in (events.JUMP, events.PY_START):
            monitoring.register_callback(_TOOL, event, self._on_event)
        monitoring.set_events(_TOOL, events.LINE)

    def _on_line(self, code: CodeType, line: int) -> Any:
        monitoring, events = self._monitoring, self._monitoring.events
        if is_image_code(code.co_filename):
            return monitoring.DISABLE
        monitoring.set_local_events(_TOOL, code, events.JUMP | events.PY_START)
        self._step = self._left = 1  # The new line may be much slower than the code before it.
        self._sample(sys._getframe(1), self._clock() - self._began)
        key = code.co_filename, line
        runs = self._runs[key] = self._runs.get(key, 0) + 1
        return monitoring.DISABLE if runs >= _FIRST_RUNS else None

    def _on_event(self, code: CodeType, offset: int, destination: int | None = None) -> None:
        """Count a jump or a function call, and read the clock after every `_step` of them."""
        self._left -= 1
        if not self._left:
            frame = sys._getframe(1)
            # A function that is only starting has no current line, so sample its caller.
            self._poll(frame.f_back if destination is None else frame)

    def _poll(self, frame: FrameType | None) -> None:
        now = self._clock() - self._began
        is_fast = now - self._last_poll < self._interval // 8
        self._step = self._left = min(2 * self._step, _MAX_SKIPPED_EVENTS) if is_fast else 1
        self._last_poll = now
        if now - self._last_sample >= self._interval:
            self._sample(frame, now)

    def _sample(self, innermost: FrameType | None, now: int) -> None:
        self._last_sample = now
        if (period := now // self._period_length) != self._period:
            self._period = period
            self._monitoring.restart_events()
        known = {call.frame: call for call in self._calls}
        self._calls = [known.get(frame) or _Call(frame, period) for frame in _stack(innermost)]
        self._write(f"\n{json.dumps([now, [call.observe(period) for call in self._calls]])}\n")


def _stack(frame: FrameType | None) -> list[FrameType]:
    """Return the program's own frames, outermost first, without the middle of a deep stack."""
    frames = []
    while frame is not None:
        if not is_image_code(frame.f_code.co_filename):
            frames.append(frame)
        frame = frame.f_back
    frames.reverse()
    del frames[_OUTER_FRAMES : _OUTER_FRAMES - MAX_FRAMES]
    return frames


@cache
def _real_path(filename: str) -> str:
    return os.path.realpath(filename)
