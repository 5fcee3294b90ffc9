"""An exception of a team, as short plain data that its authors can use."""

from __future__ import annotations

import errno
import os
import re
import sys
import traceback
import zlib
from functools import lru_cache
from typing import Any

from pacman_engine.agent_api.importing import names_of
from pacman_engine.teams.interface import Frame
from pacman_engine.teams.loader.stub_module import REFUSING

MAX_MESSAGE = 2_000
MAX_CODE = 200
_FIRST, _LAST = 10, 20
_OUR_MODULE = re.compile(r"pacman_engine(?:\.\w+)+")
_PLACE = re.compile(r" \((?:[^()]*[/\\][^()]*|unknown location)\)$")
_MEANT = re.compile(r"\. Did you mean: '\w+'\?(?=\n)")
_GROWING = re.compile(r"unsupported operand type\(s\) for \+=?: '(.*)' and 'str'$", re.DOTALL)
_NO_MEMORY = "the agent ran out of memory."
OUT_OF_MEMORY: dict[str, Any] = {
    "error": "MemoryError",
    "message": f"MemoryError: {_NO_MEMORY}",
    "module": "",
    "traceback": [],
}


def describe(error: BaseException, folder: str) -> dict[str, Any]:
    """``error`` (class name), ``message``, ``module`` (that could not be imported), ``traceback``.

    Of the frames outside ``folder`` only a last one is kept: where the exception came out of the
    framework or the library. An exception that raises when it is looked at is told in one line.
    """
    try:
        return _described(error, folder)
    except MemoryError:
        return OUT_OF_MEMORY
    except BaseException:  # the exception's own methods may raise anything, SystemExit too
        message = "The agent raised an exception whose details could not be read."
        return {"error": "", "message": message, "module": "", "traceback": []}


def _described(error: BaseException, folder: str) -> dict[str, Any]:
    # Libraries have kinds of their own, and lack of memory is told apart by the name.
    lacks_memory = isinstance(error, MemoryError) or _hides_memory(error)
    name = "MemoryError" if lacks_memory else type(error).__name__
    frames = _frames(error, folder)
    line = next((frame["code"] for frame in reversed(frames) if frame["own"]), "")
    text = _as_written(_text(error), line)
    if isinstance(error, ImportError):
        text = _PLACE.sub("", text)
    return {
        "error": name[:100],
        "message": f"{name}: {text}" if text else name,
        "module": _as_written(str(getattr(error, "name", None) or ""), line)[:100],
        "traceback": frames,
    }


def _as_written(text: str, line: str) -> str:
    """The text with our modules called as in the student's ``line``, or as they are imported."""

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
    if (not text and isinstance(error, MemoryError)) or _hides_memory(error):
        return _NO_MEMORY
    if isinstance(error, (AttributeError, ImportError, NameError)):
        told = traceback.TracebackException.from_exception(error, lookup_lines=False, compact=True)
        text += "".join(_MEANT.findall("".join(told.format_exception_only()))[-1:])
    return text if len(text) <= MAX_MESSAGE else text[:MAX_MESSAGE] + "…"


def _hides_memory(error: BaseException) -> bool:
    """Whether something else is raised where there was no memory.

    When a text cannot grow, Python says of what type the text was after it is gone: of any or none.
    Other functions fail "without setting an exception".
    """
    if isinstance(error, OSError):
        return error.errno == errno.ENOMEM
    if isinstance(error, zlib.error):
        return "Error -4 " in str(error)
    if type(error) is SystemError:
        text = str(error)  # exec and eval fail like that if the code is none of Python's
        return "without setting an exception" in text and not re.search(r"\b(exec|eval)>", text)
    found = _GROWING.match(str(error)) if type(error) is TypeError else None
    return found is not None and not _is_class(found[1].rpartition(".")[2])


def _is_class(name: str) -> bool:
    name_of = vars(type)["__name__"].__get__  # whatever a team's metaclass makes of the attribute
    waiting: list[type] = [object]
    while waiting:
        each = waiting.pop()
        if name_of(each) == name:
            return True
        waiting += type.__subclasses__(each)
    return False


def _frames(error: BaseException, folder: str) -> list[Frame]:
    summary = traceback.StackSummary.extract(
        traceback.walk_tb(error.__traceback__), lookup_lines=False, limit=-1_000
    )
    if summary and summary[-1].filename == REFUSING:
        summary.pop()
    frames = [_frame(s.filename, s.lineno or 0, s.name, folder) for s in summary]
    kept = [f for f in frames[:-1] if f["own"]] + frames[-1:]
    if isinstance(error, SyntaxError) and error.filename:
        place = _frame(error.filename, error.lineno or 0, "", folder)
        place["code"] = (error.text or "").strip()[:MAX_CODE]
        kept = [f for f in kept if f["own"]] + [place]
    for frame, found in zip(frames, summary, strict=True):
        if frame["own"]:
            frame["code"] = (found.line or "")[:MAX_CODE]
    return kept if len(kept) <= _FIRST + _LAST else kept[:_FIRST] + kept[-_LAST:]


def _frame(filename: str, line: int, function: str, folder: str) -> Frame:
    own = filename.startswith(folder + os.sep)
    shown = _name_in(folder, filename) if own else os.path.basename(filename)
    return {"file": shown[:200], "line": line, "function": function[:100], "code": "", "own": own}


@lru_cache
def _name_in(folder: str, filename: str) -> str:
    """The name in the archive, also of a file that was found through a link."""
    return os.path.relpath(os.path.realpath(filename), folder)
