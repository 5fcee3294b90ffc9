"""Inspects an agent's bytecode to predict how it uses threads.

The sandbox emulates threads as nested calls, so its scheduler cannot switch freely between them.
The predictions tell the scheduler when to start a thread, and whether a waiting thread can safely
be restarted later.
"""

from __future__ import annotations

import dis
from functools import cache
from types import CodeType, FrameType

from pymw_bridge.interpreter.constants import ENVIRONMENT

_AGENT_FOLDERS = (f"{ENVIRONMENT['HOME']}/", f"{ENVIRONMENT['TMPDIR']}/")
_TIMED_WAITS = {"join", "result", "exception", "wait", "as_completed", "sleep"}
"""Names of blocking calls that take a timeout or duration as an argument."""
_WAITS = ("sleep", "wait", "get", "acquire")
_PURE_CALLS = ("is_set", "is_alive", "empty", "locked", "time", "monotonic", "perf_counter")
"""Names of calls that have no side effects."""
_PURE_OPCODES = (
    *("LOAD_", "STORE_FAST", "POP_JUMP_IF_", "IMPORT_", "PUSH_NULL", "RESUME", "NOP", "NOT_TAKEN"),
    *("COPY", "SWAP", "POP_TOP", "MAKE_CELL", "TO_BOOL", "UNARY_", "COMPARE_OP", "IS_OP"),
    *("CONTAINS_OP", "BINARY_OP", "CACHE", "EXTENDED_ARG"),
)


@cache
def is_image_code(filename: str) -> bool:
    """Return True if the source file is part of the runtime image rather than an agent's code."""
    return filename.startswith(("/", "<frozen ")) and not filename.startswith(_AGENT_FOLDERS)


def will_wait_with_timeout(frame: FrameType | None) -> bool:
    """Return True if any of the agent's functions on the call stack contains a wait with a timeout.

    An example is `thread.join(0.5)`. The scheduler then postpones the start of a new thread until
    that wait, so that it can use the timeout as the thread's time limit.
    """
    while frame is not None:
        code = frame.f_code
        if not is_image_code(code.co_filename) and _has_timed_wait(code):
            return True
        frame = frame.f_back
    return False


@cache
def _has_timed_wait(code: CodeType) -> bool:
    if _TIMED_WAITS.isdisjoint(code.co_names):
        return False
    steps = list(dis.get_instructions(code))
    for index, step in enumerate(steps):
        if step.argval in _TIMED_WAITS and _is_called(steps, index):
            before, after = steps[index - 1], steps[index + 1]
            is_string_join = before.opname == "LOAD_CONST" or before.argval == "path"
            if not is_string_join and not (after.opname == "CALL" and after.arg == 0):
                return True
    return False


def _is_called(steps: list[dis.Instruction], index: int) -> bool:
    """Return True if the instruction at this index loads a callable rather than an argument."""
    return "NULL" in steps[index].argrepr or steps[index + 1].opname == "PUSH_NULL"


def starts_with_wait(function: object) -> bool:
    """Return True if the function's first action is a blocking call such as `sleep` or `get`."""
    code = getattr(function, "__code__", None)
    first = _first_call(code) if isinstance(code, CodeType) else None
    return first is not None and first[1] in _WAITS


def can_restart(frame: FrameType | None, bottom: CodeType) -> bool:
    """Return True if a waiting thread can be restarted without repeating any side effect.

    `frame` is the thread's innermost frame, and `bottom` is the code of the scheduler method that
    started the thread. Each of the agent's functions between the two must meet these conditions:

    - The call that it is executing is its first call with side effects.
    - That call is not in a `for` loop.
    - If that call is in a `while` loop, the function keeps no state between iterations.

    Both of these threads can be restarted:

        def run(self):                        def work(self):
            time.sleep(0.9)                       while not self.stop.is_set():
            self.late = True                          self.done.put(solve(self.jobs.get()))
    """
    while frame is not None and frame.f_code is not bottom:
        code = frame.f_code
        if not is_image_code(code.co_filename):
            first = _first_call(code)
            if first is None or first[0] != frame.f_lasti:
                return False
        frame = frame.f_back
    return frame is not None


@cache
def _first_call(code: CodeType) -> tuple[int, str] | None:
    """Return the bytecode offset and name of the first call in `code` that has side effects.

    Return None if it would be unsafe to abandon the function during that call and later run the
    function again from the top.
    """
    steps = list(dis.get_instructions(code))
    kept = set(code.co_varnames[: code.co_argcount + code.co_kwonlyargcount])
    name = ""
    for index, step in enumerate(steps):
        if step.opname.startswith("STORE_FAST"):
            kept |= _stored_names(step)
        elif step.opname.startswith("CALL") and name not in _PURE_CALLS:
            is_stateless = all(kept.isdisjoint(_stored_names(later)) for later in steps[index:])
            return (step.offset, name) if is_stateless and _can_unwind(code, steps, index) else None
        elif not step.opname.startswith(("CALL", *_PURE_OPCODES)):
            return None
        elif _is_called(steps, index):
            name = str(step.argval)
    return None


def _stored_names(step: dis.Instruction) -> set[str]:
    if not step.opname.startswith("STORE_FAST"):
        return set()
    return set(step.argval) if isinstance(step.argval, tuple) else {step.argval}


def _can_unwind(code: CodeType, steps: list[dis.Instruction], index: int) -> bool:
    """Return True if no `finally` or bare `except` block covers the instruction at this index."""
    indices = {step.offset: index for index, step in enumerate(steps)}
    for entry in dis._parse_exception_table(code):  # type: ignore[attr-defined]
        if entry.start <= steps[index].offset < entry.end:
            handler = indices[entry.target]
            if all(step.opname != "CHECK_EXC_MATCH" for step in steps[handler : handler + 6]):
                return False
    return True
