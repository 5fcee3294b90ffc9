"""The two formats of log lines, text and JSON. Both leave out personal access tokens."""

from __future__ import annotations

import json
import logging
import re
import time
from datetime import datetime

from pacman_engine.client.token_format import redact
from tournament.core.logs.error_report import report_for

_STARTS_WITH_DATE = re.compile(r"\[?\d{4}-\d\d-\d\d[ T]\d\d:")


def timestamp(seconds: float) -> str:
    """Format a Unix time according to RFC 3339, in the site's time zone."""
    return datetime.fromtimestamp(seconds).astimezone().isoformat(timespec="milliseconds")


class TextFormatter(logging.Formatter):
    def format(self, record: logging.LogRecord) -> str:
        return redact(super().format(record))

    def formatMessage(self, record: logging.LogRecord) -> str:
        line = f"{timestamp(record.created)} {record.levelname} {record.name}: {record.message}"
        report = report_for(record)
        return f"{line} [error {report.error_id}]" if report else line


class JsonFormatter(logging.Formatter):
    """Writes each record as one JSON object on one line.

    It ignores the record's extra attributes, because Django's include the request's query string.
    """

    def format(self, record: logging.LogRecord) -> str:
        fields = _fields(record.created, record.levelname, record.name, record.getMessage())
        if record.exc_info:
            fields["traceback"] = self.formatException(record.exc_info)
        if report := report_for(record):
            fields["error_id"] = report.error_id
        return redact(json.dumps(fields))


def dated(line: str) -> str:
    """Return a line of a process's output, with the current time in front if it has no date."""
    line = redact(line)
    return line if _STARTS_WITH_DATE.match(line) else f"{timestamp(time.time())} {line}"


def as_json(process: str, line: str) -> str:
    """Return a line of a process's output as a JSON log line that names the process."""
    try:
        fields = json.loads(line)
    except ValueError, RecursionError:
        fields = None
    if not isinstance(fields, dict) or "logger" not in fields:
        fields = _fields(time.time(), "INFO", "output", line)
    return redact(json.dumps(fields | {"process": process}))


def _fields(seconds: float, level: str, logger: str, message: str) -> dict[str, str]:
    return {"time": timestamp(seconds), "level": level, "logger": logger, "message": message}
