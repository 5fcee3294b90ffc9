"""How jobs get on: one question for all that changed, however many there are.

When to ask a project again: soon while something happens, later when nothing does.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.ledger import Batch, Ledger
from pymw_bridge.boinc.official.replies import Changes, Refused
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks

__all__ = ["Follower", "Pace"]


# The server keeps times in whole seconds, and never tells what changes later in the same one.
_OVERLAP = 5.0
_AT_ONCE = 50


class Follower:
    """Asks for the states of jobs for which tasks wait."""

    def __init__(self, client: Client, ledger: Ledger, tasks: OpenTasks) -> None:
        self._client = client
        self._ledger = ledger
        self._tasks = tasks
        self._since = 0.0
        self.last_begun = 0.0
        """When a job was last seen with a host that had none before; monotonic."""

    def follow(self) -> bool:
        """Ask about all of them; whether something has changed."""
        wanted = self._ledger.wanted()
        new = [batch for batch in wanted if not batch.asked]
        questions = [(new[at : at + _AT_ONCE], 0.0) for at in range(0, len(new), _AT_ONCE)]
        asked = [batch for batch in wanted if batch.asked]
        if asked:
            questions.append((asked, self._since))
        times, changed = [], False
        for batches, since in questions:
            changes = self._changes(batches, since)
            times.append(changes.server_time)
            for batch in batches:
                batch.asked = True
            changed |= self._learn(changes)
        self._since = min(times, default=_OVERLAP) - _OVERLAP
        return changed

    def _learn(self, changes: Changes) -> bool:
        moved = [
            attempt
            for name, state in changes.states.items()
            if (attempt := self._ledger.move(name, state)) is not None
        ]
        if any(attempt.state != "UNSENT" for attempt in moved):
            self.last_begun = time.monotonic()
        begun = [attempt.id for attempt in moved if attempt.state == "IN_PROGRESS"]
        for task in self._tasks.known(begun).values():
            task.task_started()
        return bool(moved)

    def _changes(self, batches: Sequence[Batch], since: float) -> Changes:
        """One batch that the project has forgotten would keep it from telling of the others."""
        left = list(batches)
        while left:
            try:
                return self._client.changes([batch.name for batch in left], since)
            except Refused as refusal:
                gone = [batch for batch in left if batch.name in str(refusal)]
                if not gone:
                    raise
                for batch in gone:
                    self._lose(batch)
                    left.remove(batch)
        return Changes(since + _OVERLAP, {})

    def _lose(self, batch: Batch) -> None:
        """Its tasks get jobs again, or the outcomes that are still there."""
        attempts = [attempt for name in batch.wanted if (attempt := self._ledger.known(name))]
        tasks = self._tasks.known([attempt.id for attempt in attempts])
        self._ledger.close(batch)
        for task in tasks.values():
            self._tasks.renew(task)


_SLOWER = 1.2
_MOST_IDLE = 60.0


class Pace:
    """Says when the next look at all jobs is due; looks take half of the time at most."""

    def __init__(self, poll: float) -> None:
        self._poll = self._pause = poll
        self._next = 0.0
        self._hurried = False  # since the last look began

    @property
    def rest(self) -> float:
        """Seconds until the next look."""
        return max(0.0, self._next - time.monotonic())

    def hurry(self) -> None:
        """Look at once, and again if a look is under way."""
        self._next = 0.0
        self._hurried = True

    def look(self, question: Callable[[], bool]) -> None:
        """Look at all jobs: ask a question, which tells whether there was news."""
        self._hurried = False
        began = time.monotonic()
        news = question()
        now = time.monotonic()
        self._pause = self._poll if news else min(_MOST_IDLE, self._pause * _SLOWER)
        self._next = 0.0 if self._hurried else now + max(self._pause, now - began)
