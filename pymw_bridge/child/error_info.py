"""Converts an exception to text of limited length.

This module runs both in local worker processes and inside the WebAssembly sandbox.
"""

from __future__ import annotations

import errno
import os

_TRACEBACK_LIMIT = 32 << 10  # In characters. The end of a traceback is the most useful part.
_MESSAGE_LIMIT = 8 << 10
_MAX_CAUSES = 20  # A chain of causes can be circular.
_OWN_FRAMES = os.path.dirname(os.path.abspath(__file__))


def describe(error: BaseException, own: str = _OWN_FRAMES) -> tuple[str, str, str, str, str]:
    """Return `("error", type name, message, traceback, code)` for an exception.

    The traceback omits the outermost frames that belong to code in the folder `own`.
    """
    import traceback

    trace = error.__traceback__
    while trace is not None and trace.tb_frame.f_code.co_filename.startswith(own):
        trace = trace.tb_next
    try:
        text = "".join(traceback.format_exception(type(error), error, trace))
        message = str(error)
    except Exception as second:  # The exception's own __str__ failed.
        text, message = "", f"(message unavailable: str() raised {type(second).__name__})"
    name, code = type(error).__qualname__, error_code(error)
    return ("error", name, message[:_MESSAGE_LIMIT], _truncate_start(text), code)


def error_code(error: BaseException | None) -> str:
    """Return the value for `TaskError.code`, from the exception or the first cause that has one.

    An error number is given by its name, because the numbers differ between operating systems.
    """
    for _ in range(_MAX_CAUSES):
        if error is None:
            break
        declared = getattr(type(error), "task_error_code", None)
        if isinstance(declared, str):
            return declared
        if isinstance(error, OSError) and isinstance(error.errno, int):
            return errno.errorcode.get(error.errno, "")
        error = error.__cause__
    return ""


def _truncate_start(text: str) -> str:
    cut = len(text) - _TRACEBACK_LIMIT
    return text if cut <= 0 else f"[{cut} earlier characters omitted]\n{text[cut:]}"
