"""A simulated wall clock, whose offset is in a file. The machine's clock is never changed."""

from __future__ import annotations

import os
import threading
import time
from contextlib import suppress
from pathlib import Path

import time_machine

VARIABLE = "CAMPAIGN_CLOCK"
_POLL_INTERVAL = 0.25


def offset() -> float:
    return float(Path(os.environ[VARIABLE]).read_text())


def set_offset(seconds: float) -> None:
    Path(os.environ[VARIABLE]).write_text(str(seconds))


def follow() -> None:
    """Make this process and its forks follow the file."""
    traveller = time_machine.travel(time.time()).start()
    present = [0.0]
    sleep = time.sleep

    def update() -> None:
        with suppress(OSError, ValueError):
            if (wanted := offset()) != present[0]:
                traveller.shift(wanted - present[0])
                present[0] = wanted

    def watch() -> None:
        while True:
            sleep(_POLL_INTERVAL)
            update()

    def start() -> None:
        threading.Thread(target=watch, name="clock", daemon=True).start()

    time.time()  # The simulated clock begins to tick when it is first read.
    update()
    start()
    os.register_at_fork(after_in_child=start)
