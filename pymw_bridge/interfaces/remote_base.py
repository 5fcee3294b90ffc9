"""What interfaces have in common that send tasks away and wait for what comes back."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any, Protocol

from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.task import Task

__all__ = ["SendingInterface", "Sent", "Trouble"]

_log = logging.getLogger(__name__)

_ROOM = 1 << 20  # whatever is submitted waits where it is sent, not in the master
_LOOK = 1.0  # seconds between looks at what nobody announces


class Sent(Protocol):
    """The tasks that are out; `news` is set whenever there is something to do for them."""

    news: threading.Event

    def __len__(self) -> int: ...

    def add(self, tasks: Sequence[Task]) -> None: ...

    def drop(self, task: Task) -> bool: ...


class Trouble:
    """What is in the way of a part of the work: it is tried again each time twice as late."""

    def __init__(self, least: float, most: float) -> None:
        self._least = least
        self._most = most
        self._pause = 0.0
        self._until = 0.0
        self.reason = ""
        self.since = 0.0

    @property
    def rest(self) -> float:
        """Seconds until it is to be tried again."""
        return max(0.0, self._until - time.monotonic())

    def hurry(self) -> None:
        """Try at once."""
        self._until = 0.0

    def begin(self, reason: str) -> None:
        """It failed."""
        now = time.monotonic()
        self.since = self.since or now
        self._pause = min(self._most, max(self._least, 2 * self._pause))
        self._until = now + self._pause
        if reason != self.reason:
            _log.warning("tasks are on hold: %s", reason)
        self.reason = reason

    def end(self) -> None:
        """It went well."""
        if self.reason:
            _log.warning("tasks have resumed")
        self.reason, self._pause, self.since = "", 0.0, 0.0


class SendingInterface:
    """One thread does everything but to take tasks; see `interfaces.base`.

    Each of the `parts` does a bounded amount of work, and says whether there was any. One that
    fails keeps no other from its work, and rests for `least` to `most` seconds.
    """

    returns_at_once = True
    own_deadlines = True
    gather = 0.0
    """Seconds in which tasks that are submitted one by one come together, at most."""
    last_words: float | None = 30.0
    """Seconds after which a thread that hangs is given up at the end."""

    def __init__(
        self,
        name: str,
        tasks: Sent,
        packer: Packer,
        parts: Sequence[Callable[[], object]],
        *,
        least: float,
        most: float,
    ) -> None:
        self._tasks = tasks
        self._packer = packer
        self._parts = {part: Trouble(least, most) for part in parts}
        self._all = Trouble(least, most)
        self._closed = False
        self._thread = threading.Thread(target=self._run, name=f"pymw-{name}", daemon=True)

    def attach(self, wake: Callable[[], None]) -> None:
        """Begin to work."""
        self._thread.start()

    def check_task(self, task: Task) -> None:
        """The first function that is submitted may wait for its image."""
        self._packer.check(task)

    def free_slots(self) -> int:
        return _ROOM

    def execute_batch(self, tasks: Sequence[Task]) -> None:
        self._tasks.add(tasks)

    def execute_task(self, task: Task, worker: Any) -> None:
        self._tasks.add([task])

    def kill_task(self, task: Task) -> bool:
        """Whoever computes the task is told to stop, soon."""
        return self._tasks.drop(task)

    def get_status(self) -> dict[str, Any]:
        """How many tasks are out, and what is in the way."""
        trouble = self._trouble()
        return {
            "tasks_in_flight": len(self._tasks),
            "trouble": trouble.reason if trouble is not None else "",
        }

    def look(self) -> None:
        """Look at what has changed at once; from any thread."""
        for trouble in (self._all, *self._parts.values()):
            trouble.hurry()
        self._tasks.news.set()

    def close(self, force: bool = False) -> None:
        """Stop working; what is under way goes on."""
        if self._closed:
            return
        self._closed = True
        self._tasks.news.set()
        if self._thread.is_alive():
            self._thread.join(self.last_words)
        self._hang_up()

    # What each fills in.

    def _idle(self) -> float:
        """Seconds until the next turn when there is nothing to do."""
        return _LOOK

    def _stops_all(self, error: Exception) -> bool:
        """Whether no other part can work either after a part failed like this."""
        return False

    def _explained(self, error: Exception) -> str:
        """Why a part failed, for people."""
        _log.error("a background step failed; continuing with the other steps", exc_info=error)
        return f"{type(error).__name__}: {error}"

    def _finish(self) -> None:
        """The last that the thread does."""

    def _hang_up(self) -> None:
        """After the end of the thread."""

    # The thread.

    def _trouble(self) -> Trouble | None:
        """What has been in the way for the longest time."""
        troubles = [one for one in (self._all, *self._parts.values()) if one.reason]
        return min(troubles, key=lambda one: one.since, default=None)

    def _run(self) -> None:
        while not self._closed:
            pause = self._turn()
            if pause and self._tasks.news.wait(pause) and not self._closed:
                time.sleep(self.gather)
            self._tasks.news.clear()  # whatever was announced by now, also the end, is seen to next
        try:
            self._finish()
        except Exception as error:
            _log.warning(
                "could not send all pending updates during shutdown: %s", self._explained(error)
            )

    def _turn(self) -> float:
        """Do a bounded amount of everything; how many seconds to wait if nothing is announced."""
        if self._all.rest:
            return self._all.rest
        busy = False
        for part, trouble in self._parts.items():
            if trouble.rest:
                continue
            try:
                busy |= bool(part())
            except Exception as error:
                if self._stops_all(error):
                    self._all.begin(str(error))
                    return self._all.rest
                trouble.begin(self._explained(error))
            else:
                trouble.end()
        self._all.end()
        rests = [trouble.rest for trouble in self._parts.values() if trouble.rest]
        return 0.0 if busy else min([self._idle(), *rests])
