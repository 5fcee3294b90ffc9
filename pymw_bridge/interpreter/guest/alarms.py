"""What happens at a time: a queue in the order of these times."""

from __future__ import annotations

import heapq
from collections.abc import Callable


class Alarm:
    """Something that happens at a time, unless it is dropped."""

    __slots__ = ("action", "is_set", "of_agent", "quiet", "when")

    def __init__(self, when: int, action: Callable[[], None], quiet: bool, of_agent: bool) -> None:
        self.when = when
        self.action = action
        self.quiet = quiet
        self.of_agent = of_agent
        self.is_set = True


class Alarms:
    """All that is due some time. ``interrupt`` hears whether computing must be interrupted for it.

    ``next`` is when the first of them is due, None if there is none.
    """

    def __init__(self) -> None:
        self.interrupt: Callable[[bool], None] = lambda wanted: None
        self.next: int | None = None
        self._queue: list[tuple[int, int, Alarm]] = []
        self._made = 0
        self._loud = 0

    def at(
        self, when: int, action: Callable[[], None], *, quiet: bool = False, of_agent: bool = False
    ) -> Alarm:
        """Let something happen: ``quiet`` if it can wait until somebody looks.

        ``of_agent`` says that it belongs to the agent rather than to a thread.
        """
        alarm = Alarm(when, action, quiet, of_agent)
        self._made += 1
        heapq.heappush(self._queue, (when, self._made, alarm))
        self._count(alarm, 1)
        return alarm

    def drop(self, alarm: Alarm | None) -> None:
        """Let it not happen."""
        if alarm is not None and alarm.is_set:
            alarm.is_set = False
            self._count(alarm, -1)

    def is_due(self, now: int) -> bool:
        """Whether the time of the first has come."""
        return self.next is not None and now >= self.next

    def first(self) -> Alarm:
        """The one that is due next."""
        return self._queue[0][2]

    def _count(self, alarm: Alarm, more: int) -> None:
        while self._queue and not self._queue[0][2].is_set:
            heapq.heappop(self._queue)
        self.next = self._queue[0][0] if self._queue else None
        if not alarm.quiet:
            self._loud += more
            self.interrupt(self._loud > 0)
