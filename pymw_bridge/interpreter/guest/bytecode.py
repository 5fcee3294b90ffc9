"""What the code of agents says of how they use threads, before it is known how long these take."""

from __future__ import annotations

import dis
from functools import cache
from types import CodeType, FrameType

from pymw_bridge.interpreter.constants import ENVIRONMENT

_FOLDERS = (f"{ENVIRONMENT['HOME']}/", f"{ENVIRONMENT['TMPDIR']}/")
_LIMITED = {"join", "result", "exception", "wait", "as_completed", "sleep"}
"""Waits that, given an argument, say how long."""
_WAITS = ("sleep", "wait", "get", "acquire")
_LOOKS = ("is_set", "is_alive", "empty", "locked", "time", "monotonic", "perf_counter")
"""Calls that change nothing."""
_HARMLESS = (
    *("LOAD_", "STORE_FAST", "POP_JUMP_IF_", "IMPORT_", "PUSH_NULL", "RESUME", "NOP", "NOT_TAKEN"),
    *("COPY", "SWAP", "POP_TOP", "MAKE_CELL", "TO_BOOL", "UNARY_", "COMPARE_OP", "IS_OP"),
    *("CONTAINS_OP", "BINARY_OP", "CACHE", "EXTENDED_ARG"),
)


@cache
def is_baked(filename: str) -> bool:
    """Whether code is part of the image, rather than an agent's."""
    return filename.startswith(("/", "<frozen ")) and not filename.startswith(_FOLDERS)


def will_limit(frame: FrameType | None) -> bool:
    """Whether one of the agent's functions that are running waits for a time that it names.

    What it starts must have its turn in that wait, for only then it is known how long it may take.
    """
    while frame is not None:
        code = frame.f_code
        if not is_baked(code.co_filename) and _limits(code):
            return True
        frame = frame.f_back
    return False


@cache
def _limits(code: CodeType) -> bool:
    if _LIMITED.isdisjoint(code.co_names):
        return False
    steps = list(dis.get_instructions(code))
    for place, step in enumerate(steps):
        if step.argval in _LIMITED and _is_called(steps, place):
            before, after = steps[place - 1], steps[place + 1]
            of_text = before.opname == "LOAD_CONST" or before.argval == "path"
            if not of_text and not (after.opname == "CALL" and after.arg == 0):
                return True
    return False


def _is_called(steps: list[dis.Instruction], place: int) -> bool:
    """Whether what is loaded there will be called, rather than be an argument."""
    return "NULL" in steps[place].argrepr or steps[place + 1].opname == "PUSH_NULL"


def waits_first(function: object) -> bool:
    """Whether the first thing that a function does is to wait, such as for its time."""
    code = getattr(function, "__code__", None)
    first = _first_call(code) if isinstance(code, CodeType) else None
    return first is not None and first[1] in _WAITS


def can_begin_again(frame: FrameType | None, bottom: CodeType) -> bool:
    """Whether a thread that waits has done nothing yet that it would do twice, begun anew.

    So it is at the first call of a function that stands in no loop over things; in a loop `while`
    too, as long as the function remembers nothing from one round to the next::

        def run(self):                        def work(self):
            time.sleep(0.9)                       while not self.stop.is_set():
            self.late = True                          self.done.put(solve(self.jobs.get()))

    All functions of the thread's own, down to ``bottom``, must be there.
    """
    while frame is not None and frame.f_code is not bottom:
        code = frame.f_code
        if not is_baked(code.co_filename):
            first = _first_call(code)
            if first is None or first[0] != frame.f_lasti:
                return False
        frame = frame.f_back
    return frame is not None


@cache
def _first_call(code: CodeType) -> tuple[int, str] | None:
    """Offset and name of the first call that changes anything, if one can begin again there."""
    steps = list(dis.get_instructions(code))
    kept = set(code.co_varnames[: code.co_argcount + code.co_kwonlyargcount])
    name = ""
    for place, step in enumerate(steps):
        if step.opname.startswith("STORE_FAST"):
            kept |= _stored(step)
        elif step.opname.startswith("CALL") and name not in _LOOKS:
            forgets = all(kept.isdisjoint(_stored(later)) for later in steps[place:])
            return (step.offset, name) if forgets and _can_leave(code, steps, place) else None
        elif not step.opname.startswith(("CALL", *_HARMLESS)):
            return None
        elif _is_called(steps, place):
            name = str(step.argval)
    return None


def _stored(step: dis.Instruction) -> set[str]:
    if not step.opname.startswith("STORE_FAST"):
        return set()
    return set(step.argval) if isinstance(step.argval, tuple) else {step.argval}


def _can_leave(code: CodeType, steps: list[dis.Instruction], place: int) -> bool:
    """Whether nothing of the function runs when it is left there: no `finally`, no bare except."""
    places = {step.offset: place for place, step in enumerate(steps)}
    for entry in dis._parse_exception_table(code):  # type: ignore[attr-defined]
        if entry.start <= steps[place].offset < entry.end:
            handler = places[entry.target]
            if all(step.opname != "CHECK_EXC_MATCH" for step in steps[handler : handler + 6]):
                return False
    return True
