"""`util.TimeoutFunction`: a wrapper that limits a function's run time, in whole seconds."""

from __future__ import annotations

import signal
import sys
import threading
from collections.abc import Callable
from typing import Any


class TimeoutFunctionException(Exception):
    """Raised when a function wrapped in `TimeoutFunction` exceeds its time limit."""


class TimeoutFunction:
    """A callable wrapper that raises `TimeoutFunctionException` after `timeout` seconds.

    No limit applies if the platform has no `SIGALRM` or the call is not in the main thread.
    """

    def __init__(self, function: Callable[..., Any], timeout: float) -> None:
        self.function = function
        self.timeout = timeout

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        if sys.platform == "win32" or not _has_alarm():
            return self.function(*args, **kwargs)
        old = signal.signal(signal.SIGALRM, self._on_alarm)
        signal.alarm(int(self.timeout))
        try:
            return self.function(*args, **kwargs)
        finally:
            signal.alarm(0)
            signal.signal(signal.SIGALRM, old)

    @staticmethod
    def _on_alarm(signum: int, frame: Any) -> None:
        raise TimeoutFunctionException


def _has_alarm() -> bool:
    return hasattr(signal, "SIGALRM") and threading.current_thread() is threading.main_thread()
