"""Detection of errors caused by the environment, such as a full disk or a database outage.

Such an error would hit every retry and every similar task. The affected work therefore waits for
the environment to recover instead of using up its attempts.
"""

from __future__ import annotations

import errno
import re

from django.db import InterfaceError, OperationalError

from pymw_bridge.child.error_info import error_code
from pymw_bridge.errors import TaskError

_ERRNO_MESSAGES = {
    errno.ENOSPC: "The disk is full.",
    errno.EDQUOT: "The site has exceeded its disk quota.",
    errno.EROFS: "The disk is read-only.",
    errno.EACCES: "The site does not have permission to write its files.",
    errno.EPERM: "The site does not have permission to write its files.",
    errno.EIO: "The disk reported an I/O error.",
    errno.ESTALE: "The network file system is unavailable.",
    errno.EMFILE: "Too many files are open.",
    errno.ENFILE: "Too many files are open.",
    errno.EAGAIN: "The server cannot start any more processes.",
    errno.ENOMEM: "The server is out of memory.",
}
_MESSAGES_BY_CODE = {errno.errorcode[number]: text for number, text in _ERRNO_MESSAGES.items()}
_ERRNO_PATTERN = re.compile(r"\[Errno (\d+)\]")


def transient_cause(error: BaseException | None) -> str:
    """Describe the transient problem anywhere in the exception chain, or return ""."""
    while error is not None:
        found = _describe(error)
        if found:
            return found
        error = error.__cause__ or error.__context__
    return ""


def _describe(error: BaseException) -> str:
    from pacman_engine.runtime.pinned import RuntimeMissing  # only workers load the engine
    from pacman_engine.teams.interface import BackendUnavailable

    if isinstance(error, (BackendUnavailable, RuntimeMissing)):
        return str(error)
    if isinstance(error, MemoryError):
        return _ERRNO_MESSAGES[errno.ENOMEM]
    if isinstance(error, (OperationalError, InterfaceError)):
        return f"Database error: {error}"
    return _ERRNO_MESSAGES.get(error.errno or 0, "") if isinstance(error, OSError) else ""


def transient_cause_of_task(error: Exception) -> str:
    """Describe the transient problem that made a PyMW task fail, or return ""."""
    return _MESSAGES_BY_CODE.get(task_error_code(error), "")


def task_error_code(error: Exception) -> str:
    """Return the code of a PyMW task's error, as `TaskError.code` defines it.

    Only a lab machine with release 0.9.0 or earlier sends no code. Its code is derived from the
    names and messages that those releases use.
    """
    from pacman_engine.teams.interface import BackendUnavailable

    if not isinstance(error, TaskError):
        return error_code(error)
    if error.code is not None:
        return error.code
    if error.exc_type == "BackendUnavailable":
        return BackendUnavailable.task_error_code
    number = _ERRNO_PATTERN.search(error.message)
    return errno.errorcode.get(int(number[1]), "") if number else ""
