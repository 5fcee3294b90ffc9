"""Jobs that hosts have failed, and whose next copy nobody takes.

A project gives a person one copy of a job. Where few take part all may have had theirs before the
job has failed often enough to end, and it waits for ever. The same people may have a new job.
"""

from __future__ import annotations

import heapq
import time
from collections.abc import Sequence

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.ledger import Attempt, Ledger

__all__ = ["Stranded"]

_AT_ONCE = 20  # each costs a request
_NOT_FAILED = ("Unsent", "Inactive", "In progress", "Completed", "Didn't need")


class Stranded:
    """Looks at the copies of a few jobs every `patience` seconds, and cancels those that were found
    stranded twice in a row. Their attempts say then how many copies have `failed`."""

    def __init__(self, client: Client, ledger: Ledger, patience: float) -> None:
        self._client = client
        self._ledger = ledger
        self._patience = patience
        self._next = 0.0

    def cancel(self) -> None:
        """One look, if it is due."""
        now = time.monotonic()
        if now < self._next:
            return
        due = [one for one in self._ledger.begun() if one.looked_at + self._patience <= now]
        numbers: dict[str, int] = {}
        for attempt in heapq.nsmallest(_AT_ONCE, due, lambda one: (not one.failed, one.looked_at)):
            attempt.looked_at = now
            if attempt.name not in numbers and attempt.batch is not None:
                numbers |= self._client.numbers(attempt.batch.id)
            if attempt.name in numbers:
                self._see_to(attempt, self._client.copies_of(numbers[attempt.name]))
        self._next = time.monotonic() + self._patience

    def _see_to(self, attempt: Attempt, copies: Sequence[str]) -> None:
        waits = "Unsent" in copies and "In progress" not in copies
        before = attempt.failed
        attempt.failed = sum(not state.startswith(_NOT_FAILED) for state in copies) if waits else 0
        if attempt.failed and attempt.failed == before:
            self._client.abort_jobs([attempt.name])
            self._ledger.move(attempt.name, "ERROR")
