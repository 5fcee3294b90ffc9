"""Progress messages for slow steps whose duration depends on the machine."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from pymw_bridge.interpreter.timers import wall_timer

Progress = Callable[[str], None]
INTERVAL = 5.0  # seconds


@contextmanager
def reporting(step: str, progress: Progress, *, once: bool = True) -> Iterator[None]:
    """Announce a step, and report its elapsed time from another thread until the block ends."""
    elapsed, is_over = wall_timer(), threading.Event()

    def repeat() -> None:
        while not is_over.wait(max(INTERVAL, elapsed() / 4)):
            progress(f"{step}: {elapsed():.0f} s so far")

    progress(f"{step} (first time only)" if once else step)
    thread = threading.Thread(target=repeat, name="progress", daemon=True)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()
