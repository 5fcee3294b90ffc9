"""The decision whether an error belongs to a job, to one lab machine or to the site.

Jobs, checks, trials, practice and disputes all follow it. An agent's own crash never gets here,
because it is a fault in an ordinary result.

- An error on a lab machine never counts against the work, which goes to another machine and finally
  to the server. The machine rests, and `lab_machines` decides whether it is reported.
- An error on the server is the site's if it has a known cause, or if the server then fails a
  self-test as well. The work waits, and the attempt does not count.
- Any other error on the server is the job's. It counts, so that the job ends after a few attempts.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from pymw_bridge.celery.worker_health import WorkerHealth
from tournament.core.files import store

from . import folders, self_test
from .causes import NOT_MOUNTED, Cause, SiteError, cause_of, is_missing_file
from .self_test import StillRunning

__all__ = ["StillRunning", "lab_machines", "site_cause", "site_errors"]

_WAIT_SECONDS = 3.0
_LATE_ERROR_SECONDS = 60.0


def _machine_cause(error: BaseException) -> str:
    cause = cause_of(error)
    return cause.sentence if cause else ""


lab_machines = WorkerHealth(_machine_cause)
"""Call `accept` when a result has been validated, and `reject` for a lab machine's wrong result."""


def site_cause(error: BaseException) -> Cause | None:
    """Return the site problem that caused `error`, or None if the job itself is to blame.

    Raises StillRunning if the server's self-test needs more than a moment. Call again later.
    """
    return cause_of(error) or _store_cause(error) or self_test.failure(_WAIT_SECONDS)


def _store_cause(error: BaseException) -> Cause | None:
    """Return the cause if an unmounted file store explains `error`, or else None.

    A missing file counts if the store was unmounted recently, because the store may be mounted
    again by the time that a task's error is read.
    """
    is_late = is_missing_file(error) and store.was_absent_within(_LATE_ERROR_SECONDS)
    return folders.absent_store() or (NOT_MOUNTED if is_late else None)


@contextmanager
def site_errors(*, ignore: tuple[type[Exception], ...] = ()) -> Iterator[None]:
    """Raise SiteError for an error of unknown cause if the server also fails its self-test."""
    try:
        yield
    except ignore:
        raise
    except Exception as error:
        if not cause_of(error) and (cause := self_test.failure(None)):
            raise SiteError(cause) from error
        raise
