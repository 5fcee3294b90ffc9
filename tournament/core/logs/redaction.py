"""Removal of personal access tokens from the web server's own logs.

These logs have their own handlers, and so bypass the site's formatters. They contain the path of a
request, and the text of a malformed request line or header.
"""

from __future__ import annotations

import logging

from pacman_engine.client.token_format import redact

_SERVER_LOGGERS = ("gunicorn.error", "gunicorn.access", "django.server")


def redact_server_logs() -> None:
    for name in _SERVER_LOGGERS:
        logging.getLogger(name).addFilter(_redact_record)


def _redact_record(record: logging.LogRecord) -> bool:
    record.msg, record.args = redact(record.getMessage()), None
    if record.exc_info:
        record.exc_text = redact(logging.Formatter().formatException(record.exc_info))
    return True
