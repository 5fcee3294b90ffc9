"""Deferral of the signals that stop a process, until its work reaches a safe point."""

from __future__ import annotations

import signal
import threading
from types import FrameType
from typing import Any

_SIGNALS = (signal.SIGTERM, signal.SIGINT, signal.SIGHUP)


class DeferredStop:
    """A context in which a stop signal takes effect at the next `stop_if_requested`, or at the end.

    A second signal takes effect immediately. Outside the main thread, nothing is deferred.
    """

    def __init__(self) -> None:
        self._handlers: dict[int, Any] = {}
        self._received: int | None = None

    def __enter__(self) -> DeferredStop:
        if threading.current_thread() is threading.main_thread():
            for number in _SIGNALS:
                if signal.getsignal(number) not in (signal.SIG_IGN, None):
                    self._handlers[number] = signal.signal(number, self._on_signal)
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        self._restore_handlers()
        if kind is None:
            self.stop_if_requested()

    @property
    def is_requested(self) -> bool:
        return self._received is not None

    def stop_if_requested(self) -> None:
        if (number := self._received) is not None:
            self._restore_handlers()
            if number != signal.SIGINT:  # KeyboardInterrupt would only add a traceback.
                signal.raise_signal(number)
            raise SystemExit(128 + number)  # A container's first process survives the signal.

    def _on_signal(self, number: int, frame: FrameType | None) -> None:
        if self.is_requested:
            self.stop_if_requested()
        self._received = number

    def _restore_handlers(self) -> None:
        while self._handlers:
            signal.signal(*self._handlers.popitem())
