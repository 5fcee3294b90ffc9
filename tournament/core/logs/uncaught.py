"""Logging of uncaught exceptions, which Python would only print."""

from __future__ import annotations

import logging
import sys
import threading
from types import TracebackType

log = logging.getLogger(__name__)


def log_uncaught_exceptions() -> None:
    """Log each exception that ends this process or one of its threads, so that it is reported."""
    sys.excepthook = _on_process_error
    threading.excepthook = _on_thread_error


def _on_process_error(
    kind: type[BaseException], error: BaseException, trace: TracebackType | None
) -> None:
    if isinstance(error, Exception):
        log.critical("A process stopped because of an error", exc_info=error)
    else:
        sys.__excepthook__(kind, error, trace)


def _on_thread_error(details: threading.ExceptHookArgs) -> None:
    if isinstance(details.exc_value, Exception):
        log.error("A thread stopped because of an error", exc_info=details.exc_value)
