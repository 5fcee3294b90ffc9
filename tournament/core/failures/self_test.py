"""A short job between built-in teams, which shows whether this server can play at all.

No student's code takes part, so a team cannot make it fail.
"""

from __future__ import annotations

import time
from concurrent.futures import wait

from django.conf import settings

from pymw_bridge import Master, Task, TaskError, get_interface
from tournament.core.sandbox_backends import current_image_or_none

from .causes import Cause, Kind, cause_of

TASK = "pacman_engine.errands:self_test"
_TIMEOUT = 900.0  # It may have to compile the runtime image.
_REUSE_SECONDS = 3.0

_running: tuple[Master, Task] | None = None
_latest: tuple[float, Cause | None] | None = None


class StillRunning(Exception):
    """The self-test has no result yet."""


def failure(seconds: float | None) -> Cause | None:
    """Play a short test job, and return why it failed, or None if it succeeded.

    Raises StillRunning after `seconds`. A recent result is reused. Call this from one thread only.
    """
    global _running, _latest
    if _latest and time.monotonic() - _latest[0] < _REUSE_SECONDS:
        return _latest[1]
    if _running is None:
        _running = _start()
        wait([_running[1]], seconds)
    master, task = _running
    if not task.done():
        raise StillRunning
    master.leave()
    _running, _latest = None, (time.monotonic(), _describe(task.exception()))
    return _latest[1]


def forget() -> None:
    global _running, _latest
    if _running:
        _running[0].leave()
    _running = _latest = None


def _start() -> tuple[Master, Task]:
    image = current_image_or_none(numpy=False) if settings.SANDBOX == "wasm" else None
    master = Master(get_interface("multicore", workers=1), remember=0)
    arguments = (settings.SANDBOX, image.sha256 if image else "")
    return master, master.submit_task(TASK, arguments, timeout=_TIMEOUT)


def _describe(error: BaseException | None) -> Cause | None:
    if error is None:
        return None
    text = f"{error.exc_type}: {error.message}" if isinstance(error, TaskError) else str(error)
    return cause_of(error) or Cause(Kind.SANDBOX, f"The server cannot play any match. {text}")
