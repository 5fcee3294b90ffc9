"""When to ask a project again: soon while something happens, later when nothing does."""

from __future__ import annotations

import time
from collections.abc import Callable

__all__ = ["Pace"]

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
