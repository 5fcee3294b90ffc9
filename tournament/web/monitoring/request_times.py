"""Request times, added up over all of a site's web processes and across restarts.

Each process counts in memory, and regularly adds its counts to one shared file. A scrape reads only
that file, so the totals never decrease, whichever process answers.

This replaces the multiprocess mode of prometheus-client, which leaves a file behind for every
process that has ever run. That mode also maps its files into memory, so a full disk would kill the
web server with SIGBUS.
"""

from __future__ import annotations

import atexit
import fcntl
import json
import logging
import threading
from bisect import bisect_left
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import NamedTuple

from django.conf import settings

log = logging.getLogger(__name__)

FORMAT = "pacman-request-times/1"
BUCKETS = (0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, float("inf"))
"""Upper bounds in seconds. Other bounds need a new `FORMAT`, which resets the totals."""
FLUSH_INTERVAL = 5.0
"""Seconds for which a process keeps counts in memory. They are lost if it is killed."""


class Labels(NamedTuple):
    route: str
    method: str
    status: int


@dataclass
class Times:
    """The number of requests in each of the `BUCKETS` (not cumulative), and their total time."""

    counts: list[int] = field(default_factory=lambda: [0] * len(BUCKETS))
    seconds: float = 0.0

    def merge(self, other: Times) -> None:
        self.counts = [mine + more for mine, more in zip(self.counts, other.counts, strict=True)]
        self.seconds += other.seconds


class Recorder:
    """One process's access to the totals in `folder`. Thread-safe."""

    def __init__(self, folder: Path) -> None:
        self._file = folder / "requests.json"
        self._pending: dict[Labels, Times] = {}
        self._is_scheduled = False
        self._lock = threading.Lock()

    def add(self, labels: Labels, seconds: float) -> None:
        """Count one request, without any input or output."""
        with self._lock:
            times = self._pending.get(labels) or self._pending.setdefault(labels, Times())
            times.counts[bisect_left(BUCKETS, seconds)] += 1
            times.seconds += seconds
            was_scheduled, self._is_scheduled = self._is_scheduled, True
        if not was_scheduled:
            timer = threading.Timer(FLUSH_INTERVAL, self._flush_on_schedule)
            timer.daemon = True
            timer.start()

    def totals(self) -> dict[Labels, Times]:
        """Return the totals of all processes, including this process's latest requests."""
        self.flush()
        try:
            return self._read()
        except OSError as error:
            log.warning("Could not read the request times: %s", error)
            return {}

    def flush(self) -> None:
        """Add this process's counts to the file. On failure, keep them for the next attempt."""
        with self._lock:
            pending, self._pending = self._pending, {}
        if not pending:
            return
        try:
            self._add_to_file(pending)
        except OSError as error:
            log.warning("Could not save the request times: %s", error)
            with self._lock:
                _merge(self._pending, pending)

    def _flush_on_schedule(self) -> None:
        with self._lock:
            self._is_scheduled = False
        self.flush()

    def _add_to_file(self, pending: dict[Labels, Times]) -> None:
        self._file.parent.mkdir(exist_ok=True)
        with self._file.with_suffix(".lock").open("a") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            totals = self._read()
            _merge(totals, pending)
            rows = [[*labels, times.counts, times.seconds] for labels, times in totals.items()]
            unfinished = self._file.with_suffix(".new")
            unfinished.write_text(json.dumps({"format": FORMAT, "rows": rows}), "ascii")
            unfinished.replace(self._file)

    def _read(self) -> dict[Labels, Times]:
        """Return the stored totals. A damaged file counts as empty, which is a counter reset."""
        totals: dict[Labels, Times] = {}
        try:
            stored = json.loads(self._file.read_bytes())
            for *labels, counts, seconds in stored["rows"] if stored["format"] == FORMAT else ():
                _merge(totals, {Labels(*labels): Times(counts, seconds)})
        except FileNotFoundError, ValueError, TypeError, KeyError:
            return {}
        return totals


def _merge(totals: dict[Labels, Times], more: dict[Labels, Times]) -> None:
    for labels, times in more.items():
        totals.setdefault(labels, Times()).merge(times)


def recorder() -> Recorder:
    return _recorder(settings.VAR)


@cache
def _recorder(var: Path) -> Recorder:
    created = Recorder(var / "metrics")
    atexit.register(created.flush)
    return created
