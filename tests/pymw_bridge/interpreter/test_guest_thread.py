"""Tests that a guest's deadline counts only the time in which its process ran."""

from __future__ import annotations

from queue import Empty

import pytest

from pymw_bridge.interpreter import guest_thread, timers
from pymw_bridge.interpreter.errors import WallClock


class FakeMessageQueue:
    """A fake message queue with its own clocks. Each `get` takes the next `(wall, CPU)` seconds."""

    def __init__(self, waits):
        self.wall = self.cpu = 1_000.0
        self._waits = list(waits)

    def get(self, timeout):
        if not self._waits:
            return "result", "done"
        wall, cpu = self._waits.pop(0)
        self.wall += wall
        self.cpu += cpu
        raise Empty


def supervise(monkeypatch, seconds, waits):
    """Supervise a guest call with a timeout of `seconds`, and return its result."""
    messages = FakeMessageQueue(waits)
    monkeypatch.setattr(timers, "monotonic", lambda: messages.wall)
    monkeypatch.setattr(timers, "process_time", lambda: messages.cpu)
    watched = guest_thread._GuestThread()
    watched.messages = messages
    monkeypatch.setattr(guest_thread, "current", lambda: watched)
    guest_thread.start_deadline(seconds)
    return guest_thread._serve_until_done(watched)


def test_a_suspended_process_does_not_time_out_its_guest(monkeypatch):
    assert supervise(monkeypatch, 60.0, [(2, 2), (10_000, 1), (2, 2), (5_000, 0)]) == "done"


def test_a_busy_machine_does_not_time_out_a_guest(monkeypatch):
    assert supervise(monkeypatch, 60.0, [(2, 0.02)] * 1000) == "done"


def test_other_busy_threads_do_not_shorten_the_deadline(monkeypatch):
    assert supervise(monkeypatch, 60.0, [(2, 32)] * 29) == "done"


def test_a_slow_guest_still_times_out_after_a_suspension(monkeypatch):
    with pytest.raises(WallClock):
        supervise(monkeypatch, 60.0, [(10_000, 0)] + [(2, 2)] * 31)


def test_each_call_has_the_whole_time(monkeypatch):
    get = FakeMessageQueue.get

    def get_during_a_new_call(self, timeout):
        if len(self._waits) % 20 == 0:
            guest_thread.start_deadline(60.0)
        return get(self, timeout)

    monkeypatch.setattr(FakeMessageQueue, "get", get_during_a_new_call)
    assert supervise(monkeypatch, 60.0, [(2, 2)] * 100) == "done"
