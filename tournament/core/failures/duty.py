"""A recurring action of a long-running process. A failure delays only that action's next run."""

from __future__ import annotations

import time
from collections.abc import Callable

from . import outages

MIN_DELAY, MAX_DELAY = 1.0, 10.0


class Duty:
    """A recurring `action` that runs at most once every `interval` seconds.

    `name` describes the action in the log, as in "Failed while storing results".
    """

    def __init__(self, name: str, action: Callable[[], object], *, interval: float = 0.0) -> None:
        self.name, self._action, self._interval = name, action, interval
        self._delay = self._next = 0.0

    @property
    def is_due(self) -> bool:
        return time.monotonic() >= self._next

    def run(self, is_fatal: Callable[[Exception], bool] = lambda error: False) -> None:
        """Call the action if it is due. An error is reported, or raised if `is_fatal(error)`."""
        if not self.is_due:
            return
        try:
            self._action()
        except Exception as error:
            if is_fatal(error):
                raise
            outages.report_error(self.name, error)
            self._delay = min(MAX_DELAY, max(MIN_DELAY, 2 * self._delay))
        else:
            outages.clear(self.name)
            self._delay = 0.0
        self._next = time.monotonic() + (self._delay or self._interval)
