"""The master's regular tests of the disks and the broker, which find outages before work fails."""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import suppress
from threading import Thread

from django.conf import settings

from tournament.core.background import broker
from tournament.core.failures import folders, outages
from tournament.core.failures.causes import Cause
from tournament.core.files import store

INTERVAL = 10.0


def _broker() -> Cause | None:
    return broker.probe(settings.CELERY_BROKER_URL, settings.CELERY_BROKER_TRANSPORT_OPTIONS)


def _store() -> Cause | None:
    with suppress(OSError):
        store.note_usage()
    return folders.store_failure()


_PROBES: dict[str, Callable[[], Cause | None]] = {
    "testing the file store": _store,
    "testing the temporary folder": folders.temporary_folder_failure,
    "testing the message broker": _broker,
}


class Probes:
    """A `LoopTask` that runs each test in its own thread, because a disk or a broker can hang."""

    activity = "testing the disks and the broker"

    def __init__(self) -> None:
        self._threads: dict[str, Thread] = {}
        self._next = 0.0

    def step(self) -> bool:
        if time.monotonic() >= self._next:
            self._next = time.monotonic() + INTERVAL
            for name in _PROBES:
                if not (name in self._threads and self._threads[name].is_alive()):
                    self._threads[name] = Thread(target=_run, args=(name,), name=name, daemon=True)
                    self._threads[name].start()
        return False


def _run(name: str) -> None:
    if cause := _PROBES[name]():
        outages.report(name, cause)
    else:
        outages.clear(name)
