"""Interrupts an agent in the middle of computing, for as long as something is due some time.

`sys.monitoring` tells of every round of a loop and every function that begins. What is baked into
the image is left out: it comes to its end by itself.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from types import CodeType
from typing import Any

from pymw_bridge.interpreter.guest.bytecode import is_baked

_TOOL = 4  # one of those numbers that belong to no kind of tool


def prepare(beat: Callable[[int], int]) -> Callable[[bool], None]:
    """A switch: while it is on, ``beat(events)`` is called after as many events as it said last."""
    python: Any = sys
    monitoring = python.monitoring
    events = monitoring.events
    monitoring.use_tool_id(_TOOL, "timers")
    tick = _counting(beat, monitoring)
    for event in (events.JUMP, events.PY_START):
        monitoring.register_callback(_TOOL, event, tick)
    is_on = False

    def switch(wanted: bool) -> None:
        nonlocal is_on
        if wanted is not is_on:
            is_on = wanted
            monitoring.set_events(_TOOL, events.JUMP | events.PY_START if wanted else 0)

    return switch


def _counting(beat: Callable[[int], int], monitoring: Any) -> Callable[..., Any]:
    """What is called at every event: it only counts, and thinks now and then."""
    left = step = rest = skipped = 1

    def tick(code: CodeType, offset: int, destination: int = 0) -> Any:
        nonlocal left
        left -= 1
        return think(code) if left == 0 else None

    def think(code: CodeType) -> Any:
        nonlocal left, step, rest, skipped
        left = 1
        if is_baked(code.co_filename):
            return monitoring.DISABLE
        rest -= step
        if rest <= 0:
            step = rest = skipped = 1
            try:
                rest = skipped = beat(skipped)
            except BaseException as error:
                _raise_next(error, code, monitoring)
        left = step = min(rest, 25)
        return None

    return tick


def _raise_next(error: BaseException, code: CodeType, monitoring: Any) -> None:
    """Raise an error at the next instruction.

    Raised at a jump it would count as raised before its target, which can be outside of the `try`.
    """
    instruction = monitoring.events.INSTRUCTION

    def now(code: CodeType, offset: int) -> None:
        monitoring.set_local_events(_TOOL, code, 0)
        monitoring.register_callback(_TOOL, instruction, None)  # which would keep the error
        raise error

    monitoring.register_callback(_TOOL, instruction, now)
    monitoring.set_local_events(_TOOL, code, instruction)
