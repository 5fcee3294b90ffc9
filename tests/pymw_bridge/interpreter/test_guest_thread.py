"""Tests that a guest's wall-clock timeout excludes time in which the process was suspended."""

from __future__ import annotations

from queue import Empty

import pytest

from pymw_bridge.interpreter import guest_thread
from pymw_bridge.interpreter.errors import WallClock


class FakeMessageQueue:
    """A fake message queue with its own clock.

    Each `get` overruns its timeout by the next number of seconds in `waits`.
    """

    def __init__(self, waits):
        self.now = 1_000.0
        self._waits = list(waits)

    def get(self, timeout):
        if not self._waits:
            return "result", "done"
        self.now += timeout + self._waits.pop(0)
        raise Empty


def supervise(monkeypatch, seconds, waits):
    """Supervise a guest call with a timeout of `seconds`, and return its result.

    `waits` lists the extra seconds that each poll of the message queue takes.
    """
    messages = FakeMessageQueue(waits)
    monkeypatch.setattr(guest_thread, "monotonic", lambda: messages.now)
    watched = guest_thread._GuestThread()
    watched.messages = messages
    watched.deadline = watched.now() + seconds
    return guest_thread._serve_until_done(watched)


def test_a_suspended_process_does_not_time_out_its_guest(monkeypatch):
    assert supervise(monkeypatch, 60.0, [0.0, 10_000.0, 0.01, 5_000.0, 0.0]) == "done"


def test_a_slow_guest_still_times_out_after_a_suspension(monkeypatch):
    with pytest.raises(WallClock):
        supervise(monkeypatch, 60.0, [10_000.0] + [0.01] * 60)
