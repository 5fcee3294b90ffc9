"""Errors of the operating system, as the commands report them."""

from __future__ import annotations

import errno
import os
import sys


def describe_system_error(error: OSError) -> str:
    name = f"{error.filename}: " if error.filename else ""
    text = f"{name}{error.strerror or error}".removesuffix(".")
    may_be_open = sys.platform == "win32" and isinstance(error, PermissionError) and name
    return f"{text}." + (" If another program has the file open, close it." if may_be_open else "")


def discard_output_if_closed(error: OSError) -> bool:
    """Return True if `error` means that a reader such as `| head` has closed stdout.

    Later output is then discarded, so that Python does not fail again when it exits.
    """
    if not (isinstance(error, BrokenPipeError) or _is_closed_on_windows(error)):
        return False
    os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return True


def _is_closed_on_windows(error: OSError) -> bool:
    """Detect a closed stdout. Windows reports EINVAL, which is ambiguous, so try a write too."""
    if sys.platform == "win32" and error.errno == errno.EINVAL and not error.filename:
        try:
            print(flush=True)
        except OSError:
            return True
    return False
