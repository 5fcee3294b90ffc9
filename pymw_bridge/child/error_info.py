"""Converts an exception to text of limited length.

This module runs both in local worker processes and inside the WebAssembly sandbox.
"""

from __future__ import annotations

import os

_TRACEBACK_LIMIT = 32 << 10  # In characters. The end of a traceback is the most useful part.
_MESSAGE_LIMIT = 8 << 10
_OWN_FRAMES = os.path.dirname(os.path.abspath(__file__))


def describe(error: BaseException, own: str = _OWN_FRAMES) -> tuple[str, str, str, str]:
    """Return `("error", type name, message, traceback)` for an exception.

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
    return ("error", type(error).__qualname__, message[:_MESSAGE_LIMIT], _truncate_start(text))


def _truncate_start(text: str) -> str:
    cut = len(text) - _TRACEBACK_LIMIT
    return text if cut <= 0 else f"[{cut} earlier characters omitted]\n{text[cut:]}"
