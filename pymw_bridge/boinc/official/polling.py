"""Polling of an official BOINC server for job states.

One request fetches the changes of any number of jobs. The polling interval is short while jobs are
changing, and grows while nothing changes.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.job_ledger import Batch, Ledger
from pymw_bridge.boinc.official.replies import Changes, RequestRejected
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks

__all__ = ["PollInterval", "Poller"]


# Seconds by which consecutive polls overlap. The server stores whole seconds, so it would never
# report a change made later in the same second.
_OVERLAP = 5.0
_NEW_BATCHES_PER_REQUEST = 50


class Poller:
    """Polls the server for the states of the jobs that tasks are waiting for."""

    def __init__(self, client: Client, ledger: Ledger, tasks: OpenTasks) -> None:
        self._client = client
        self._ledger = ledger
        self._tasks = tasks
        self._since = 0.0
        self.last_started = 0.0
        """The monotonic time at which a poll last found that a job had started or ended."""

    def poll(self) -> bool:
        """Poll all jobs that tasks are waiting for. Return True if any job's state changed."""
        wanted = self._ledger.wanted()
        new = [batch for batch in wanted if not batch.polled]
        queries = [
            (new[at : at + _NEW_BATCHES_PER_REQUEST], 0.0)
            for at in range(0, len(new), _NEW_BATCHES_PER_REQUEST)
        ]
        polled = [batch for batch in wanted if batch.polled]
        if polled:
            queries.append((polled, self._since))
        times, changed = [], False
        for batches, since in queries:
            changes = self._changes(batches, since)
            times.append(changes.server_time)
            for batch in batches:
                batch.polled = True
            changed |= self._apply_changes(changes)
        self._since = min(times, default=_OVERLAP) - _OVERLAP
        return changed

    def _apply_changes(self, changes: Changes) -> bool:
        moved = [
            attempt
            for name, state in changes.states.items()
            if (attempt := self._ledger.update_state(name, state)) is not None
        ]
        if any(attempt.state != "UNSENT" for attempt in moved):
            self.last_started = time.monotonic()
        begun = [attempt.id for attempt in moved if attempt.state == "IN_PROGRESS"]
        for task in self._tasks.known(begun).values():
            task.task_started()
        return bool(moved)

    def _changes(self, batches: Sequence[Batch], since: float) -> Changes:
        """Fetch the changes in the batches, skipping any batch that the server no longer has.

        A single unknown batch makes the server reject the whole request.
        """
        left = list(batches)
        while left:
            try:
                return self._client.changes([batch.name for batch in left], since)
            except RequestRejected as refusal:
                gone = [batch for batch in left if batch.name in str(refusal)]
                if not gone:
                    raise
                for batch in gone:
                    self._drop_batch(batch)
                    left.remove(batch)
        return Changes(since + _OVERLAP, {})

    def _drop_batch(self, batch: Batch) -> None:
        """Drop a batch that the server no longer has, and queue its tasks again.

        Each task then gets a new job, or its old outcome if that is still available.
        """
        attempts = [attempt for name in batch.wanted if (attempt := self._ledger.known(name))]
        tasks = self._tasks.known([attempt.id for attempt in attempts])
        self._ledger.close(batch)
        for task in tasks.values():
            self._tasks.renew(task)


_BACKOFF_FACTOR = 1.2
_MAX_INTERVAL = 60.0


class PollInterval:
    """Schedules polls of the server, and polls less often while no job changes state.

    Unless `hurry` is called, the pause after a poll is at least as long as the poll took.
    """

    def __init__(self, poll: float) -> None:
        self._poll = self._pause = poll
        self._next = 0.0
        self._hurried = False  # `hurry` was called after the last poll started

    @property
    def remaining(self) -> float:
        """Seconds until the next poll is due."""
        return max(0.0, self._next - time.monotonic())

    def hurry(self) -> None:
        """Make the next poll due immediately, even if a poll is in progress."""
        self._next = 0.0
        self._hurried = True

    def poll_now(self, query: Callable[[], bool]) -> None:
        """Poll now and schedule the next poll. `query` must return True if any job changed."""
        self._hurried = False
        started = time.monotonic()
        changed = query()
        now = time.monotonic()
        self._pause = self._poll if changed else min(_MAX_INTERVAL, self._pause * _BACKOFF_FACTOR)
        self._next = 0.0 if self._hurried else now + max(self._pause, now - started)
