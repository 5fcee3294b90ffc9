"""Running a function that cannot be interrupted, such as a call into a team, with a timeout."""

from __future__ import annotations

import os
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Generic, TypeVar

from pymw_bridge.interpreter.timers import Timer, cpu_timer

T = TypeVar("T")
THREAD_NAME = "background-call"
POLL_INTERVAL = 0.5  # seconds


class BackgroundCall(Generic[T]):
    """A call of `function` in a new thread, which starts immediately.

    `nice` lowers the thread's CPU priority on Linux.
    """

    def __init__(self, function: Callable[[], T], nice: int = 0) -> None:
        self._result: T | None = None
        self._error: BaseException | None = None
        self._over = threading.Event()
        self._thread = threading.Thread(
            target=self._run, args=(function, nice), name=THREAD_NAME, daemon=True
        )
        self._thread.start()

    def result(
        self, timeout: float, watch: Callable[[], None] = lambda: None, timer: Timer | None = None
    ) -> T | None:
        """Return the function's result, or None if it is still running after `timeout` seconds.

        `timeout` counts this process's CPU time, unless another `timer` is given.

        `watch` is called in this thread about twice a second. Exceptions from `watch` and from the
        function propagate.
        """
        timer = timer or cpu_timer()
        while not self._over.wait(POLL_INTERVAL):
            watch()
            if timer() > timeout:
                return None
        if self._error is not None:
            raise self._error
        return self._result

    def join(self) -> None:
        self._thread.join()

    def _run(self, function: Callable[[], T], nice: int) -> None:
        try:
            # Only on Linux is a thread's ID a process ID. On macOS, it could name another program.
            if sys.platform == "linux" and nice:
                with suppress(OSError):
                    os.setpriority(os.PRIO_PROCESS, threading.get_native_id(), nice)
            self._result = function()
        except BaseException as error:  # re-raised in the caller's thread
            self._error = error
        finally:
            self._over.set()
