"""A bounded pool of daemon threads for interfaces whose `execute_task` blocks."""

from __future__ import annotations

import queue
import threading
from collections.abc import Callable

__all__ = ["DaemonThreadPool"]


class DaemonThreadPool:
    """A pool of up to `limit` threads, which are started on demand and then reused.

    Unlike `ThreadPoolExecutor`, the pool uses daemon threads, so work that hangs cannot prevent the
    program from exiting.
    """

    def __init__(self, limit: int) -> None:
        self._limit = limit
        self._lock = threading.Lock()
        self._work: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
        self._threads: list[threading.Thread] = []
        self._busy = 0

    @property
    def has_capacity(self) -> bool:
        """True if newly submitted work would start immediately."""
        return self._busy < self._limit

    def run(self, work: Callable[[], None]) -> None:
        """Run `work` in one of the pool's threads. `work` must not raise."""
        with self._lock:
            self._busy += 1
            if self._busy > len(self._threads) and len(self._threads) < self._limit:
                self._threads.append(self._new_thread())
        self._work.put(work)

    def close(self) -> None:
        """Make the threads exit once the queued work is done, without waiting for them."""
        with self._lock:
            for _ in self._threads:
                self._work.put(None)

    def _new_thread(self) -> threading.Thread:
        name = f"pymw-runner-{len(self._threads) + 1}"
        thread = threading.Thread(target=self._serve, name=name, daemon=True)
        thread.start()
        return thread

    def _serve(self) -> None:
        while (work := self._work.get()) is not None:
            work()
            with self._lock:
                self._busy -= 1
