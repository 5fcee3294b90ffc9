"""The master's in-memory record of its jobs and batches on an official BOINC server."""

from __future__ import annotations

import itertools
import time
from collections.abc import Iterable
from dataclasses import dataclass, field

from pymw_bridge.boinc.official.job_names import job_name, parse_job

__all__ = ["Attempt", "Batch", "Ledger"]

_MAX_SPENT_ENTRIES = 100_000
_FINAL_STATES = ("DONE", "ERROR")


@dataclass(slots=True, eq=False)
class Batch:
    """A group of jobs that were submitted together.

    `wanted` contains the names of the jobs that a local task is waiting for. If `polled` is False,
    the next poll of the server fetches the states of all the batch's jobs. Otherwise it fetches
    only the changes since the previous poll.
    """

    id: int
    name: str
    polled: bool = False
    jobs: set[str] = field(default_factory=set)
    wanted: set[str] = field(default_factory=set)
    open_jobs: set[str] = field(default_factory=set)  # names of the jobs that may still be needed


@dataclass(slots=True, eq=False)
class Attempt:
    """One attempt at a task, which corresponds to one job on the server.

    The server sends copies of the job (BOINC results) to hosts. The master checks these copies
    periodically, most recently at `checked_at`.

    - `batch` is None if the job's batch has been retired (released for deletion).
    - `finished_earlier` is True if the job had finished before a local task requested it.
    - `spent` is True if the job's outcome cannot be reused when the same task is submitted again.
    - `broken` counts the server errors while downloading the output.
    - `failed` is the number of failed copies at the last check. It is 0 if a copy was in progress,
      or if no copy was waiting to be sent.
    - `failed_since` is the time at which the current value of `failed` was first seen.
    - `computing` is True if a host had a copy at the last check, or if there has been no check yet.
    """

    id: int
    prefix: str
    number: int
    batch: Batch | None
    state: str = "UNSENT"
    finished_earlier: bool = False
    spent: bool = False
    broken: int = 0
    failed: int = 0
    failed_since: float = 0.0
    computing: bool = True
    checked_at: float = field(default_factory=time.monotonic)
    since: float = field(default_factory=time.monotonic)

    @property
    def name(self) -> str:
        return job_name(self.prefix, self.number)


class Ledger:
    """Registry of all attempts, indexed by job name and by ID. Only one thread may modify it.

    `ended` contains, by ID, the finished attempts whose outcome has not been delivered to the task
    yet. `newest_taken` is the submission time of the newest job that a host has taken.
    """

    def __init__(self) -> None:
        self.ended: dict[int, Attempt] = {}
        self.newest_taken = 0.0
        self._numbers = itertools.count(1)
        self._latest: dict[str, Attempt] = {}
        self._by_id: dict[int, Attempt] = {}
        self._by_name: dict[str, Attempt] = {}
        self._batches: dict[str, Batch] = {}
        self._spent: dict[str, int] = {}

    def attempt(self, prefix: str, number: int = 0) -> Attempt:
        """Create an attempt at a task, without adding the attempt to the ledger.

        `prefix` identifies the task, and is the start of all its job names. A `number` of 0 selects
        the task's next attempt number.
        """
        latest = self._latest.get(prefix)
        last = latest.number if latest is not None else self._spent.get(prefix, 0)
        return Attempt(next(self._numbers), prefix, number or last + 1, None)

    def spend(self, prefix: str, number: int) -> None:
        """Record that a task's attempt numbers up to `number` are used up."""
        if len(self._spent) >= _MAX_SPENT_ENTRIES:
            self._spent.clear()  # safe, because the server rejects reused job names
        self._spent[prefix] = number

    def add(self, attempt: Attempt, batch: Batch | None = None) -> None:
        """Register an attempt at a task, after its job has been created on the server."""
        attempt.batch = batch
        self._by_id[attempt.id] = self._by_name[attempt.name] = attempt
        latest = self._latest.get(attempt.prefix)
        if latest is None or latest.number <= attempt.number:
            self._latest[attempt.prefix] = attempt
        if batch is not None:
            self._batches[batch.name] = batch
            batch.jobs.add(attempt.name)
            batch.open_jobs.add(attempt.name)

    def import_batch(self, batch: Batch, states: dict[str, str]) -> None:
        """Add the jobs of a batch that another master, or an earlier run of this one, created."""
        for name, state in states.items():
            parsed = parse_job(name)
            if parsed is not None and name not in self._by_name:
                attempt = self.attempt(*parsed)
                attempt.state = state
                attempt.finished_earlier = state == "DONE"
                attempt.spent = state == "ERROR"
                self.add(attempt, batch)

    def update_state(self, name: str, state: str) -> Attempt | None:
        """Record a job's state. Return the attempt if it is known and its state changed."""
        attempt = self._by_name.get(name)
        if attempt is None or attempt.state == state:
            return None
        attempt.state, attempt.checked_at = state, time.monotonic()
        if state in ("IN_PROGRESS", "DONE"):
            self.newest_taken = max(self.newest_taken, attempt.since)
        if attempt.batch is not None and name in attempt.batch.wanted and state in _FINAL_STATES:
            self.ended[attempt.id] = attempt
        return attempt

    def latest(self, prefix: str) -> Attempt | None:
        return self._latest.get(prefix)

    def known(self, name: str) -> Attempt | None:
        return self._by_name.get(name)

    def by_id(self, number: int) -> Attempt | None:
        return self._by_id.get(number)

    def mark_wanted(self, attempt: Attempt) -> None:
        """Record that a task is waiting for the attempt's outcome."""
        if attempt.batch is not None:
            attempt.batch.wanted.add(attempt.name)
        if attempt.state in _FINAL_STATES:
            self.ended[attempt.id] = attempt

    def stop_waiting(self, attempt: Attempt) -> None:
        """Record that the attempt's outcome was delivered, or that its task will be retried."""
        self.ended.pop(attempt.id, None)
        if attempt.batch is not None:
            attempt.batch.wanted.discard(attempt.name)

    def end(self, attempt: Attempt) -> Batch | None:
        """Mark the attempt's job as unneeded. Return its batch if all its jobs are now unneeded."""
        self.stop_waiting(attempt)
        batch = attempt.batch
        if batch is None:
            self._forget([attempt.name])
            return None
        batch.open_jobs.discard(attempt.name)
        return None if batch.open_jobs else batch

    def batch(self, name: str) -> Batch | None:
        return self._batches.get(name)

    def wanted(self) -> list[Batch]:
        """Return the batches that contain a job for which a local task is waiting."""
        return [batch for batch in self._batches.values() if batch.wanted]

    def awaited(self, state: str) -> list[Attempt]:
        """Return the attempts in this state for which a local task is waiting."""
        wanted = (self._by_name[name] for batch in self.wanted() for name in batch.wanted)
        return [attempt for attempt in wanted if attempt.state == state]

    def close(self, batch: Batch) -> None:
        self._batches.pop(batch.name, None)
        self._forget(batch.jobs)

    def _forget(self, names: Iterable[str]) -> None:
        for name in names:
            attempt = self._by_name.pop(name, None)
            if attempt is None:
                continue
            del self._by_id[attempt.id]
            if self._latest.get(attempt.prefix) is attempt:
                del self._latest[attempt.prefix]
                if attempt.spent:
                    self.spend(attempt.prefix, attempt.number)
