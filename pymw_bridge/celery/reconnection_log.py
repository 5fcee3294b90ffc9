"""A log filter that reduces a Celery worker's messages about a lost broker to one warning."""

from __future__ import annotations

import logging

__all__ = ["shorten"]

_LOGGERS = ("celery.worker.consumer.consumer", "celery.worker.consumer.connection")


class _OneWarning(logging.Filter):
    """Turns Celery's reconnection errors, which would be reported as bugs, into one warning."""

    is_disconnected = False

    def filter(self, record: logging.LogRecord) -> bool:
        from celery.worker.consumer.consumer import CONNECTION_ERROR, CONNECTION_RETRY

        if record.name == _LOGGERS[1]:  # It logs each new connection, and nothing else.
            self.is_disconnected = False
            return True
        message = record.getMessage()
        if record.msg != CONNECTION_ERROR and not message.startswith(CONNECTION_RETRY):
            return True
        was_disconnected, self.is_disconnected = self.is_disconnected, True
        record.msg, record.args, record.exc_info = message.splitlines()[0], (), None
        record.levelno, record.levelname = logging.WARNING, "WARNING"
        return not was_disconnected


_filter = _OneWarning()


def shorten() -> None:
    for name in _LOGGERS:
        logging.getLogger(name).addFilter(_filter)
