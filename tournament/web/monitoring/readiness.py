"""The readiness checks, and a cache that shares their results between requests.

The checks run in their own thread, so a database or disk that hangs delays no request for longer
than `TIMEOUT`.
"""

from __future__ import annotations

import logging
import os
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from enum import StrEnum

from django.conf import settings
from django.db import connections

from tournament.core.database.status import pending_migrations
from tournament.core.failures import folders
from tournament.core.files import disk
from tournament.core.lab_workers import LAB_INTERFACE
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.labels import uses_volunteers
from tournament.web.stalls import background, outages, report
from tournament.web.stalls.stall import START_WORKER, Stall

log = logging.getLogger(__name__)

TIMEOUT = 4.0
"""Seconds after which a check that has not finished counts as failed."""
MAX_AGE = 5.0
"""Seconds for which finished results are reused."""
RETRY_AFTER = 60.0
"""Seconds after which checks that hang are started again, with a new database connection."""


class Status(StrEnum):
    OK = "ok"
    FAILED = "failed"
    UNKNOWN = "unknown"  # not run, because an earlier check hangs or the database is unusable


@dataclass(frozen=True)
class Result:
    status: Status
    problems: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()

    @property
    def is_ok(self) -> bool:
        return self.status == Status.OK


def _disk() -> list[str]:
    if not os.access(settings.VAR, os.W_OK):
        return [f"VAR_DIR ({settings.VAR}) is missing or not writable."]
    return [*(cause.sentence for cause in folders.unwritable()), *disk.low_space()]


def _master() -> list[str]:
    master = master_lease.status()
    return [] if master.has_lease else [_text(outages.missing_heartbeat(master))]


def _worker() -> list[str]:
    swept_at = background.last_sweep()
    plays_elsewhere = uses_volunteers() or settings.PYMW_INTERFACE in (LAB_INTERFACE, "official")
    # Such a site may run without a background worker. If tasks wait for one, `_work` fails.
    if background.is_worker_running(swept_at) or (swept_at is None and plays_elsewhere):
        return []
    if stall := outages.unwritable_database(master_lease.status()):
        return [_text(stall)]
    return [f"No background worker is running. {START_WORKER}"]


def _work() -> list[str]:
    return [_text(stall) for stall in report.site_stalls() if stall.is_error]


def _text(stall: Stall) -> str:
    return f"{stall.sentence} {stall.hint}"


def _warnings() -> tuple[str, ...]:
    return tuple(_text(one) for one in outages.stalls(master_lease.status()) if not one.is_error)


CHECKS: dict[str, Callable[[], list[str]]] = {
    "disk": _disk,
    "database": pending_migrations,
    "master": _master,
    "worker": _worker,
    "work": _work,
}
"""The checks in the order in which they run. Those after "database" need the database."""


def run_checks() -> Iterator[tuple[str, Result]]:
    """Run the checks in this thread and yield their results. Stop if the database is unusable."""
    for name, check in CHECKS.items():
        warnings: tuple[str, ...] = ()
        try:
            problems = check()
            warnings = _warnings() if check is _work else ()
        except Exception as error:
            problems = [f"{type(error).__name__}: {error}"]
        yield name, Result(Status.FAILED if problems else Status.OK, tuple(problems), warnings)
        if problems and name == "database":
            return


class _Run:
    """One run of all checks, in a new thread. Results that differ from `before` are logged."""

    def __init__(self, before: dict[str, Result]) -> None:
        self.finished: dict[str, Result] = {}
        self._before = before
        self._started_at = time.monotonic()
        self._ended_at: float | None = None
        self._thread = threading.Thread(target=self._check, name="readiness", daemon=True)
        self._thread.start()

    @property
    def is_outdated(self) -> bool:
        if self._ended_at is None:
            return time.monotonic() - self._started_at >= RETRY_AFTER
        return time.monotonic() - self._ended_at >= MAX_AGE

    def wait(self) -> dict[str, Result]:
        """Return a result for every check, at most `TIMEOUT` seconds after the run started."""
        self._thread.join(max(0.0, self._started_at + TIMEOUT - time.monotonic()))
        timed_out = self._ended_at is None
        found = self.finished.copy()
        missing = [name for name in CHECKS if name not in found]
        if timed_out and missing:
            found[missing[0]] = Result(Status.FAILED, (f"No result within {TIMEOUT:g} seconds.",))
        return {name: found.get(name, Result(Status.UNKNOWN)) for name in CHECKS}

    def _check(self) -> None:
        try:
            for name, result in run_checks():
                self.finished[name] = result
                _log_change(name, self._before.get(name, Result(Status.OK)), result)
        finally:
            self._ended_at = time.monotonic()
            connections.close_all()


def _log_change(name: str, before: Result, now: Result) -> None:
    if now.is_ok and not before.is_ok:
        log.info("Readiness check %s passes again", name)
    elif before.is_ok and not now.is_ok:
        log.warning("Readiness check %s failed: %s", name, " ".join(now.problems))


_lock = threading.Lock()
_latest: _Run | None = None


def results() -> dict[str, Result]:
    """Return a recent result for every check. Concurrent callers share one run of the checks."""
    global _latest
    with _lock:
        if _latest is None or _latest.is_outdated:
            _latest = _Run(before=_latest.finished if _latest else {})
        run = _latest
    return run.wait()
