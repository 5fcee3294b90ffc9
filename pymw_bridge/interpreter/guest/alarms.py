"""A priority queue of callbacks that are scheduled on the guest's virtual clock."""

from __future__ import annotations

import heapq
from collections.abc import Callable


class Alarm:
    """A callback, `action`, that is scheduled for the time `when` (in nanoseconds)."""

    __slots__ = ("action", "is_set", "of_agent", "quiet", "when")

    def __init__(self, when: int, action: Callable[[], None], quiet: bool, of_agent: bool) -> None:
        self.when = when
        self.action = action
        self.quiet = quiet
        self.of_agent = of_agent
        self.is_set = True


class Alarms:
    """Queue of scheduled callbacks, ordered by due time.

    `next` is the earliest due time, or None if the queue is empty.
    """

    def __init__(self) -> None:
        self.interrupt: Callable[[bool], None] = lambda wanted: None
        self.next: int | None = None
        self._queue: list[tuple[int, int, Alarm]] = []
        self._sequence = 0
        self._interrupting = 0

    def at(
        self, when: int, action: Callable[[], None], *, quiet: bool = False, of_agent: bool = False
    ) -> Alarm:
        """Schedule `action` for the time `when` (in nanoseconds) and return the alarm.

        - `quiet`: the alarm does not interrupt running code. It fires when the scheduler next
          checks for due alarms.
        - `of_agent`: the alarm belongs to the sandboxed program's main thread. The scheduler may
          briefly postpone other alarms, but never this kind.
        """
        alarm = Alarm(when, action, quiet, of_agent)
        self._sequence += 1
        heapq.heappush(self._queue, (when, self._sequence, alarm))
        self._count(alarm, 1)
        return alarm

    def drop(self, alarm: Alarm | None) -> None:
        if alarm is not None and alarm.is_set:
            alarm.is_set = False
            self._count(alarm, -1)

    def is_due(self, now: int) -> bool:
        return self.next is not None and now >= self.next

    def first(self) -> Alarm:
        return self._queue[0][2]

    def _count(self, alarm: Alarm, delta: int) -> None:
        while self._queue and not self._queue[0][2].is_set:
            heapq.heappop(self._queue)
        self.next = self._queue[0][0] if self._queue else None
        if not alarm.quiet:
            self._interrupting += delta
            self.interrupt(self._interrupting > 0)
