"""Periodic interruption of an agent's code while a timer is pending, so that it fires on time.

`sys.monitoring` reports every loop iteration and function call. Library code that is built into the
sandbox's runtime image is not interrupted, because it always finishes on its own.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from types import CodeType
from typing import Any

from pymw_bridge.interpreter.guest.bytecode import is_image_code

_TOOL = 4  # A `sys.monitoring` tool ID that is not reserved for any kind of tool.


def prepare(poll: Callable[[int], int]) -> Callable[[bool], None]:
    """Register `sys.monitoring` callbacks, and return a function that turns them on or off.

    The callbacks count events, which are jumps (such as loop iterations) and function calls. From
    time to time they call `poll` with the number of events since the previous poll. `poll` returns
    the number of events to skip before the next poll.
    """
    python: Any = sys
    monitoring = python.monitoring
    events = monitoring.events
    monitoring.use_tool_id(_TOOL, "timers")
    tick = _make_callback(poll, monitoring)
    for event in (events.JUMP, events.PY_START):
        monitoring.register_callback(_TOOL, event, tick)
    is_on = False

    def switch(wanted: bool) -> None:
        nonlocal is_on
        if wanted is not is_on:
            is_on = wanted
            monitoring.set_events(_TOOL, events.JUMP | events.PY_START if wanted else 0)

    return switch


def _make_callback(poll: Callable[[int], int], monitoring: Any) -> Callable[..., Any]:
    left = step = rest = skipped = 1

    def tick(code: CodeType, offset: int, destination: int = 0) -> Any:
        nonlocal left
        left -= 1
        return check(code) if left == 0 else None

    def check(code: CodeType) -> Any:
        nonlocal left, step, rest, skipped
        left = 1
        if is_image_code(code.co_filename):
            return monitoring.DISABLE
        rest -= step
        if rest <= 0:
            step = rest = skipped = 1
            try:
                rest = skipped = poll(skipped)
            except BaseException as error:
                _raise_next(error, code, monitoring)
        left = step = min(rest, 25)
        return None

    return tick


def _raise_next(error: BaseException, code: CodeType, monitoring: Any) -> None:
    """Raise `error` at the next bytecode instruction of `code`.

    Raising directly from a `sys.monitoring` jump callback could bypass the enclosing `try` block.
    Python would attribute the error to the instruction before the jump's target, which can be
    outside that block.
    """
    instruction = monitoring.events.INSTRUCTION

    def raise_error(code: CodeType, offset: int) -> None:
        monitoring.set_local_events(_TOOL, code, 0)
        # The registered callback would keep the error alive.
        monitoring.register_callback(_TOOL, instruction, None)
        raise error

    monitoring.register_callback(_TOOL, instruction, raise_error)
    monitoring.set_local_events(_TOOL, code, instruction)
