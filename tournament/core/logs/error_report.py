"""Error reports that are safe to send by email or to Sentry.

A report is built only from values that come from the site's own source code: message templates,
class names, file names and view names. Exception messages, log arguments, variables and URLs can
contain students' code or personal data, so they stay in the server's log.
"""

from __future__ import annotations

import errno
import hashlib
import logging
import re
import traceback
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from pacman_engine.client.token_format import redact

SAFE_ARGUMENTS = {"has_safe_arguments": True}
"""Pass this as `extra` to a log call whose arguments can never contain users' data."""

_OWN_LOGGERS = ("tournament.", "pymw_bridge.")
_PLACEHOLDER = re.compile(r"%[.\d]*[sdrfg]")
_MAX_FRAMES = 50
_MAX_EXCEPTIONS = 5


class Frame(NamedTuple):
    module: str
    function: str
    line: int


class Failure(NamedTuple):
    type_name: str
    code: str
    frames: tuple[Frame, ...]


@dataclass(frozen=True)
class ErrorReport:
    """A logged error without users' data. `failures` is the exception chain, root cause first."""

    time: datetime
    logger: str
    line: int
    message: str
    view: str
    failures: tuple[Failure, ...]

    @property
    def error_id(self) -> str:
        """An ID that is the same whenever this error occurs at the same place in the code."""
        identity = repr((self.logger, self.line, self.message, self.view, self.failures))
        return hashlib.sha256(identity.encode()).hexdigest()[:10]

    @property
    def title(self) -> str:
        return f"{self.message} ({self.failures[-1].type_name})" if self.failures else self.message


def report_for(record: logging.LogRecord) -> ErrorReport | None:
    """Return the report for a log record, or None if the record is not an error of the site.

    Django also logs as errors the requests that it rejects, such as those with an unknown Host
    header, and every deliberate 503 response. Anyone can cause those, so they are not reported.
    """
    error = record.exc_info[1] if record.exc_info else None
    if record.levelno < logging.ERROR or record.name.startswith("django.security"):
        return None
    if record.name == "django.request" and error is None:
        return None
    match = getattr(getattr(record, "request", None), "resolver_match", None)
    view = match.view_name if match else ""
    return ErrorReport(
        time=datetime.fromtimestamp(record.created).astimezone(),
        logger=record.name,
        line=record.lineno,
        message=redact(_message(record, view)),
        view=view,
        failures=_failures(error),
    )


def _message(record: logging.LogRecord, view: str) -> str:
    if getattr(record, "has_safe_arguments", False):
        return record.getMessage()
    if record.name.startswith(_OWN_LOGGERS) and isinstance(record.msg, str):
        return _PLACEHOLDER.sub("…", record.msg)
    if record.name == "django.request":
        return f"A request to {view} failed" if view else "A request failed"
    return f"Error in {record.name}"  # Libraries may put data into the message template itself.


def _failures(error: BaseException | None) -> tuple[Failure, ...]:
    found: list[Failure] = []
    while error is not None and len(found) < _MAX_EXCEPTIONS:
        frames = [
            Frame(frame.f_globals.get("__name__", "?"), frame.f_code.co_name, line)
            for frame, line in traceback.walk_tb(error.__traceback__)
        ]
        found.append(Failure(type(error).__name__, _code(error), tuple(frames[-_MAX_FRAMES:])))
        error = error.__cause__ or (None if error.__suppress_context__ else error.__context__)
    return tuple(reversed(found))


def _code(error: BaseException) -> str:
    """Return the operating system's or the database's code for an error, such as ENOSPC."""
    if isinstance(error, OSError):
        return errno.errorcode.get(error.errno or 0, "")
    if type(error).__module__.startswith("MySQLdb") and error.args:
        return f"MySQL error {error.args[0]}" if isinstance(error.args[0], int) else ""
    return str(getattr(error, "sqlite_errorname", ""))
