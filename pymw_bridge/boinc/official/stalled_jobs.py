"""Cancellation of stalled jobs, in which a copy has failed and no host takes its replacement.

The server replaces a job's failed copies until too many have failed, but gives each user at most
one copy of the job. A small project can run out of users first, and the replacement then waits
forever. Cancelling the job lets the task be retried as a new job, which the same users can take.

A copy also waits when the queue is long or all hosts are busy. Such a job must be left alone,
because cancelling it would discard its finished copies and its position in the queue.
"""

from __future__ import annotations

import heapq
import math
import time
from collections.abc import Sequence

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.job_ledger import Attempt, Ledger

__all__ = ["StalledJobCanceller"]

_JOBS_PER_CHECK = 20  # each job costs one request
_NOT_FAILED = ("Unsent", "Inactive", "In progress", "Completed", "Didn't need")


class StalledJobCanceller:
    """Cancels the jobs that are found stalled at two checks in a row.

    A few jobs are checked every `interval` seconds. A cancelled job's `Attempt.failed` is the
    number of times that hosts failed to compute it.
    """

    def __init__(self, client: Client, ledger: Ledger, interval: float) -> None:
        self._client = client
        self._ledger = ledger
        self._interval = interval
        self._next = 0.0

    def cancel(self) -> None:
        """Check for stalled jobs and cancel them, if a check is due."""
        now = time.monotonic()
        if now < self._next:
            return
        started = self._ledger.awaited("IN_PROGRESS")
        due = [one for one in started if one.checked_at + self._interval <= now]
        waiting = []
        numbers: dict[str, int] = {}
        for attempt in heapq.nsmallest(_JOBS_PER_CHECK, due, lambda one: one.checked_at):
            attempt.checked_at = now
            if attempt.name not in numbers and attempt.batch is not None:
                numbers |= self._client.job_ids(attempt.batch.id)
            if attempt.name in numbers:
                before = attempt.failed
                _record_copies(attempt, self._client.copies_by_id(numbers[attempt.name]))
                if attempt.failed and attempt.failed == before:
                    waiting.append(attempt)
        for attempt in self._passed_over(waiting, started):
            self._client.abort_jobs([attempt.name])
            self._ledger.update_state(attempt.name, "ERROR")
        self._next = time.monotonic() + self._interval

    def _passed_over(self, waiting: Sequence[Attempt], started: Sequence[Attempt]) -> list[Attempt]:
        """Return the attempts in `waiting` whose replacement copy the hosts have skipped.

        `started` contains the attempts whose jobs are in progress. `waiting` contains those with a
        failed copy whose replacement has not been sent.

        A replacement joins the end of the server's queue. It counts as skipped if both of these are
        true:

        - No job that was queued before the replacement is still unsent.
        - A host has taken a job that was queued later, or all hosts are idle.
        """
        oldest_unsent = min((one.since for one in self._ledger.awaited("UNSENT")), default=math.inf)
        hosts_idle = not any(one.computing for one in started)
        return [
            one
            for one in waiting
            if one.failed_since < oldest_unsent
            and (hosts_idle or one.failed_since < self._ledger.newest_taken)
        ]


def _record_copies(attempt: Attempt, copies: Sequence[str]) -> None:
    attempt.computing = "In progress" in copies
    waits = "Unsent" in copies and not attempt.computing
    failed = sum(not state.startswith(_NOT_FAILED) for state in copies) if waits else 0
    if failed != attempt.failed:
        attempt.failed, attempt.failed_since = failed, time.monotonic()
