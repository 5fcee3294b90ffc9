"""Tests for the wall-clock timeout, which aborts a stuck match without blaming either team."""

from __future__ import annotations

from contextlib import contextmanager

import pytest

from pacman_engine.teams.interface import HostFault
from pacman_engine.teams.runners import wasm as isolated
from pymw_bridge.interpreter import guest_thread, wasm

from .hostile_match import hostile, play
from .resource_usage import count_descriptors, guest_threads


def test_failing_to_start_a_guest_is_a_host_fault_not_a_team_fault(monkeypatch):
    def small(*arguments, **options):
        return wasm.Guest(*arguments, **{**options, "memory": 1_000_000})

    monkeypatch.setattr(isolated, "Guest", small)
    with pytest.raises(HostFault, match="could not start the sandbox"):
        play("wasm", hostile("return 'Stop'"))


@pytest.fixture
def impatient(monkeypatch):
    """Return a context manager that shortens the sandbox's wall-clock timeout to 0.2 seconds."""

    @contextmanager
    def impatient():
        with monkeypatch.context() as patch:
            patch.setattr(wasm, "WALL_FACTOR", 0.0)
            patch.setattr(wasm, "WALL_SPARE", 0.2)
            patch.setattr(guest_thread, "WAIT_STEP", 0.05)
            yield

    return impatient


def test_a_guest_that_takes_far_too_long_gives_no_result(impatient):
    play("wasm", hostile("return 'Stop'"), length=8)  # warm up, so that everything is loaded
    before = count_descriptors()
    with impatient(), pytest.raises(HostFault, match="far longer than expected"):
        play("wasm", hostile("while True:\n    pass"))
    assert guest_threads() == []  # the thread ran out of fuel and closed both guests
    assert count_descriptors() == before
    assert play("wasm", hostile("return 'Stop'"), length=8).replay["faults"] == []


def test_an_abandoned_guest_thread_exits_without_running_callbacks(impatient):
    """After the timeout, callbacks from the thread that runs the sandbox are dropped and do not
    block.
    """
    calls = []

    def slow_guest():
        guest_thread.start_deadline(0.0)
        try:
            guest_thread.current().answers.get(timeout=120)  # blocks until the thread is abandoned
        finally:
            guest_thread.clear_deadline()
        guest_thread.in_calling_thread(lambda: calls.append("heard"))

    with impatient(), pytest.raises(wasm.guest_thread.WallClock):
        guest_thread.in_guest_thread(slow_guest)
    assert guest_threads() == []
    assert calls == []
