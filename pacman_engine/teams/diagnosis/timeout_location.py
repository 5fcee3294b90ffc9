"""Choice of the source line to blame for a timeout, and the message that names this line.

The input is the last stack sample of the call that timed out (see
`pymw_bridge.interpreter.guest.sampler`). The blamed function is the innermost one that has not
returned for a long time. A loop that keeps calling a helper is therefore blamed, and not the
helper in which the time happened to run out.
"""

from __future__ import annotations

import ast
import json
import warnings
from collections.abc import Mapping, Sequence
from enum import StrEnum
from typing import Any, NamedTuple, NotRequired, TypedDict

from pacman_engine.teams.diagnosis.fault_messages import readable_message
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import Frame
from pacman_engine.teams.upload.strip_literals import source_text
from pymw_bridge.interpreter.constants import ENVIRONMENT

_HOME = f"{ENVIRONMENT['HOME']}/"
_ANONYMOUS = ("<genexpr>", "<lambda>")
_MAX_FRAMES = 30
_MAX_NAME_LENGTH, _MAX_CODE_LENGTH = 100, 200
_MAX_PARSED_LENGTH = 300_000  # Parsing a huge table of data would take too much memory.
_STUCK_FRACTION = 1 / 3
"""A single line is blamed if no sample was taken during this final fraction of the call."""


class Cause(StrEnum):
    """The kind of code in which the time was spent. The values are stored."""

    WHILE_LOOP = "while"
    FOR_LOOP = "for"
    RECURSION = "recursion"
    LINE = "line"
    FUNCTION = "function"


_ADVICE = {
    Cause.WHILE_LOOP: "Is this an infinite loop?",
    Cause.FOR_LOOP: "This loop takes too long.",
    Cause.RECURSION: "Does this recursion go too deep?",
    Cause.LINE: "This line takes too long.",
    Cause.FUNCTION: "This code takes too long.",
}


class Location(TypedDict):
    """The place where a call spent its time. The last frame of `traceback` is the blamed line.

    `cause` is the value of a `Cause`. `is_inferred` is true if the location was found in another
    match of the same submission.
    """

    cause: str
    traceback: list[Frame]
    is_inferred: NotRequired[bool]


class _SampledFrame(NamedTuple):
    file: str
    function: str
    line: int
    is_old: bool
    low: int
    high: int

    @property
    def name(self) -> str:
        return self.function.rpartition(".")[2][:_MAX_NAME_LENGTH]


def with_location(fault: Mapping[str, Any], location: Location | None) -> dict[str, Any]:
    """Return a copy of a logged timeout whose message and traceback name `location`, if any.

    The result is only for display. It must never enter a job's result.
    """
    if not location:
        return dict(fault)
    frame, is_inferred = location["traceback"][-1], location.get("is_inferred")
    name = frame["file"] if frame["function"] in ("<module>", "") else f"{frame['function']}()"
    place = f"{name}, line {frame['line']}"
    if fault["kind"] == FaultKind.WARNINGS:
        moves = "In another match, the last slow move" if is_inferred else "The last slow move"
        message = f"{readable_message(fault['message'])} {moves} was in {place}."
    else:
        where = f", probably in {place}, as in another match" if is_inferred else f" in {place}"
        message = f"Timed out{where}. {_ADVICE[Cause(location['cause'])]}"
    return {**fault, "message": message, "traceback": location["traceback"]}


def location_in(samples: str, seconds: float, files: Mapping[str, bytes]) -> Location | None:
    """Return the location to blame for a call that ran for `seconds`, or None if it is unknown.

    `files` are the team's files. `samples` is the sampler's output, which the team can forge.
    """
    try:
        nanoseconds, frames = json.loads(samples.rstrip().rpartition("\n")[2])
        is_stuck = seconds - nanoseconds / 1e9 > _STUCK_FRACTION * seconds
        stack = [_read_frame(*frame) for frame in frames[:_MAX_FRAMES]]
    except ValueError, TypeError, LookupError, OverflowError, RecursionError:
        return None
    stack = [frame for frame in stack if frame.file in files and frame.name not in _ANONYMOUS]
    if not stack:
        return None
    sources = {name: source_text(files[name]) for name in {frame.file for frame in stack}}
    cause, stack = (Cause.LINE, stack) if is_stuck else _blame(stack, sources)
    lines = {name: source.split("\n") for name, source in sources.items()}
    return {"cause": str(cause), "traceback": [_frame(one, lines[one.file]) for one in stack]}


def _read_frame(file: Any, function: Any, line: Any, is_old: Any, *span: Any) -> _SampledFrame:
    is_valid = all(type(number) is int and 0 < number < 10**9 for number in (line, *span))
    if not (is_valid and isinstance(file, str) and isinstance(function, str)):
        raise TypeError("not a frame")
    name = function if function.isprintable() else ""
    return _SampledFrame(file.removeprefix(_HOME), name, line, bool(is_old), *span)


def _blame(
    stack: list[_SampledFrame], sources: Mapping[str, str]
) -> tuple[Cause, list[_SampledFrame]]:
    """Return the cause of a timeout, and the stack up to the blamed line."""
    depth = max((index for index, frame in enumerate(stack) if frame.is_old), default=0)
    frame = stack[depth]
    loop = _running_loop(sources[frame.file], frame.low, frame.high)
    at_loop = [*stack[:depth], frame._replace(line=loop.lineno)] if loop else []
    if isinstance(loop, ast.While):
        return Cause.WHILE_LOOP, at_loop
    functions = [(one.file, one.function) for one in stack]
    for index, function in enumerate(functions[: depth + 1]):
        if function in functions[max(index + 1, depth) :]:
            return Cause.RECURSION, stack[: index + 1]
    if loop:
        return Cause.FOR_LOOP, at_loop
    return Cause.LINE if frame.low == frame.high else Cause.FUNCTION, stack[: depth + 1]


def _running_loop(source: str, low: int, high: int) -> ast.While | ast.For | None:
    """Return the loop whose header is on line `low` and that extends at least to line `high`."""
    if len(source) > _MAX_PARSED_LENGTH:
        return None
    try:
        with warnings.catch_warnings(action="ignore"):
            tree = ast.parse(source)
    except SyntaxError, ValueError, RecursionError, MemoryError:  # such as newer syntax
        return None
    for node in ast.walk(tree):
        if isinstance(node, ast.While | ast.For):
            is_header = low == node.lineno or node.lineno < low < node.body[0].lineno
            if is_header and high <= (node.end_lineno or 0):
                return node
    return None


def _frame(frame: _SampledFrame, lines: Sequence[str]) -> Frame:
    code = "".join(lines[frame.line - 1 : frame.line]).strip()[:_MAX_CODE_LENGTH]
    return Frame(file=frame.file, line=frame.line, function=frame.name, code=code, own=True)
