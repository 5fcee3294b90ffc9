"""Tests for the progress messages of slow steps."""

from queue import SimpleQueue

from pymw_bridge.interpreter import progress
from tests.timeouts import LONG_TIMEOUT


def test_a_slow_step_is_reported_repeatedly(monkeypatch):
    monkeypatch.setattr(progress, "INTERVAL", 0.001)
    lines = SimpleQueue()
    with progress.reporting("Building", lines.put):
        assert all(lines.get(timeout=LONG_TIMEOUT).startswith("Building") for _ in range(3))
