"""Conversion of an exception in a team's code to a short, JSON-compatible report for students."""

from __future__ import annotations

import errno
import os
import re
import sys
import traceback
import zlib
from functools import lru_cache
from types import FrameType, TracebackType
from typing import Any

from pacman_engine.agent_api.importing import names_of
from pacman_engine.teams.diagnosis.static_attributes import type_name
from pacman_engine.teams.interface import Frame
from pacman_engine.teams.loader.stub_module import STUB_FILENAME

MAX_MESSAGE_LENGTH = 2_000
MAX_CODE_LENGTH = 200
_MAX_EARLIER_ERRORS = 20
_HEAD_FRAMES, _TAIL_FRAMES = 10, 20
_OUR_MODULE = re.compile(r"pacman_engine(?:\.\w+)+")
_PATH_SUFFIX = re.compile(r" \((?:[^()]*[/\\][^()]*|unknown location)\)$")
_SUGGESTION = re.compile(r"\. Did you mean: '\w+'\?(?=\n)")
_STR_CONCAT_ERROR = re.compile(
    r"unsupported operand type\(s\) for \+=?: '(.*)' and 'str'$", re.DOTALL
)
_NO_MEMORY = "the agent ran out of memory."
OUT_OF_MEMORY: dict[str, Any] = {
    "error": "MemoryError",
    "message": f"MemoryError: {_NO_MEMORY}",
    "module": "",
    "traceback": [],
}


def describe(error: BaseException, folder: str) -> dict[str, Any]:
    """Return a dict that describes an exception raised by the team whose files are in `folder`.

    The keys are `error` (the class name), `message`, `module` (a module that could not be imported)
    and `traceback`. Frames outside `folder` are dropped, except for the innermost frame, which
    shows where the framework or library raised. If inspecting the exception itself raises, a
    generic one-line message is returned.
    """
    try:
        return _described(error, folder)
    except MemoryError:
        return OUT_OF_MEMORY
    except BaseException:  # The exception's methods may raise anything, even SystemExit.
        message = "The agent raised an exception whose details could not be read."
        return {"error": "", "message": message, "module": "", "traceback": []}


def _described(error: BaseException, folder: str) -> dict[str, Any]:
    # Libraries define MemoryError subclasses, but out-of-memory faults are recognised by class
    # name.
    lacks_memory = isinstance(error, MemoryError) or _is_disguised_memory_error(error)
    name = "MemoryError" if lacks_memory else type(error).__name__
    frames = _frames(error, folder)
    if lacks_memory and not any(frame["own"] for frame in frames):
        frames = _earlier_frames(error, folder) or frames
    line = next((frame["code"] for frame in reversed(frames) if frame["own"]), "")
    text = _with_student_module_names(_text(error), line)
    if isinstance(error, ImportError):
        text = _PATH_SUFFIX.sub("", text)
    return {
        "error": name[:100],
        "message": f"{name}: {text}" if text else name,
        "module": _with_student_module_names(str(getattr(error, "name", None) or ""), line)[:100],
        "traceback": frames,
    }


def _earlier_frames(error: BaseException, folder: str) -> list[Frame]:
    """Return the frames of an earlier MemoryError that passed through the team's code.

    CPython raises a new MemoryError whenever it has no memory to extend the traceback of one.
    """
    for _ in range(_MAX_EARLIER_ERRORS):
        if not isinstance(earlier := error.__context__, MemoryError):
            break
        frames = _frames(error := earlier, folder)
        if any(frame["own"] for frame in frames):
            return frames
    return []


def _with_student_module_names(text: str, line: str) -> str:
    """Replace the engine's module paths with the names that students import, such as `util`.

    A module can have several such names. Prefer a name that appears in `line`, the student's line
    of code that failed. Otherwise use a name that is in `sys.modules`, or leave the path unchanged.
    """

    def name(found: re.Match[str]) -> str:
        names = names_of(found[0])
        written = [each for each in names if re.search(rf"(?<![\w.]){re.escape(each)}\b", line)]
        return next(iter([*written, *(each for each in names if each in sys.modules)]), found[0])

    return _OUR_MODULE.sub(name, text)


def _text(error: BaseException) -> str:
    try:
        text = error.msg if isinstance(error, SyntaxError) else str(error)
    except Exception:
        return "(the exception's message could not be read)"
    if (not text and isinstance(error, MemoryError)) or _is_disguised_memory_error(error):
        return _NO_MEMORY
    if isinstance(error, (AttributeError, ImportError, NameError)):
        formatted = traceback.TracebackException.from_exception(
            error, lookup_lines=False, compact=True
        )
        text += "".join(_SUGGESTION.findall("".join(formatted.format_exception_only()))[-1:])
    return text if len(text) <= MAX_MESSAGE_LENGTH else text[:MAX_MESSAGE_LENGTH] + "…"


def _is_disguised_memory_error(error: BaseException) -> bool:
    """Return True if `error` is not a `MemoryError` but was caused by running out of memory.

    Two of the cases are not obvious:

    - When string concatenation runs out of memory, Python may raise a `TypeError` about unsupported
      operand types. The first type name in the message is read from freed memory, so it names no
      existing class.
    - Some built-in functions raise a `SystemError` whose message contains "without setting an
      exception".
    """
    if isinstance(error, OSError):
        return error.errno == errno.ENOMEM
    if isinstance(error, zlib.error):
        return "Error -4 " in str(error)
    if type(error) is SystemError:
        text = str(error)  # exec and eval also fail this way on invalid bytecode.
        return "without setting an exception" in text and not re.search(r"\b(exec|eval)>", text)
    found = _STR_CONCAT_ERROR.match(str(error)) if type(error) is TypeError else None
    return found is not None and not _is_class(found[1].rpartition(".")[2])


def _is_class(name: str) -> bool:
    waiting: list[type] = [object]
    while waiting:
        each = waiting.pop()
        if type_name(each) == name:
            return True
        waiting += type.__subclasses__(each)
    return False


def _frames(error: BaseException, folder: str) -> list[Frame]:
    summary = traceback.StackSummary.extract(
        traceback.walk_tb(error.__traceback__), lookup_lines=False, limit=-1_000
    )
    if summary and summary[-1].filename == STUB_FILENAME:
        summary.pop()
    frames = [frame_at(s.filename, s.lineno or 0, s.name, folder) for s in summary]
    kept = [f for f in frames[:-1] if f["own"]] + frames[-1:]
    if isinstance(error, SyntaxError) and error.filename:
        location = frame_at(error.filename, error.lineno or 0, "", folder)
        location["code"] = (error.text or "").strip()[:MAX_CODE_LENGTH]
        kept = [f for f in kept if f["own"]] + [location]
    for frame, found in zip(frames, summary, strict=True):
        if frame["own"]:
            frame["code"] = (found.line or "")[:MAX_CODE_LENGTH]
    return (
        kept
        if len(kept) <= _HEAD_FRAMES + _TAIL_FRAMES
        else kept[:_HEAD_FRAMES] + kept[-_TAIL_FRAMES:]
    )


def running_frame(
    entries: TracebackType | None, file: str, line: int, folder: str
) -> FrameType | None:
    """Return the innermost frame of a traceback that was at `line` of the team's `file`."""
    for frame, number in reversed(list(traceback.walk_tb(entries))):
        if number == line:
            described = frame_at(frame.f_code.co_filename, line, "", folder)
            if described["own"] and described["file"] == file:
                return frame
    return None


def frame_at(filename: str, line: int, function: str, folder: str) -> Frame:
    own = filename.startswith(folder + os.sep)
    name = _name_in(folder, filename) if own else os.path.basename(filename)
    return {"file": name[:200], "line": line, "function": function[:100], "code": "", "own": own}


@lru_cache
def _name_in(folder: str, filename: str) -> str:
    """Return a file's path relative to `folder`, resolving symlinks to get its archive name."""
    return os.path.relpath(os.path.realpath(filename), folder).replace(os.sep, "/")
