"""The wall clock is a backstop: no verdict, and nothing that goes on for ever."""

from __future__ import annotations

from contextlib import contextmanager

import pytest

from pacman_engine.teams.interface import HostFault
from pacman_engine.teams.runners import wasm as isolated
from pymw_bridge.interpreter import guest_thread, wasm

from .arena import hostile, play
from .meter import descriptors, guest_threads


def test_a_machine_that_cannot_make_a_guest_is_no_fault_of_a_team(monkeypatch):
    def small(*arguments, **options):
        return wasm.Guest(*arguments, **{**options, "memory": 1_000_000})

    monkeypatch.setattr(isolated, "Guest", small)
    with pytest.raises(HostFault, match="could not start the sandbox"):
        play("wasm", hostile("return 'Stop'"))


@pytest.fixture
def impatient(monkeypatch):
    """Within it, the backstop of a machine that is taken to be far faster than it is."""

    @contextmanager
    def impatient():
        with monkeypatch.context() as patch:
            patch.setattr(wasm, "WALL_FACTOR", 0.0)
            patch.setattr(wasm, "WALL_SPARE", 0.2)
            patch.setattr(guest_thread, "_WAKE", 0.05)
            yield

    return impatient


@pytest.mark.slow
def test_a_guest_that_takes_far_too_long_gives_no_result(impatient):
    play("wasm", hostile("return 'Stop'"), length=8)  # all is loaded
    before = descriptors()
    with impatient(), pytest.raises(HostFault, match="far longer than expected"):
        play("wasm", hostile("while True:\n    pass"))
    assert guest_threads() == []  # it ended with the guest's fuel, and closed both guests
    assert descriptors() == before
    assert play("wasm", hostile("return 'Stop'"), length=8).replay["faults"] == []


def test_nobody_waits_for_a_stage_that_was_given_up(impatient):
    """What a match tells others reaches nobody any more, and blocks nothing."""
    told = []

    def slow_guest():
        guest_thread.watched(0.05)
        try:
            guest_thread.current().answers.get(timeout=120)  # until it is given up
        finally:
            guest_thread.unwatched()
        guest_thread.outside(lambda: told.append("heard"))

    with impatient(), pytest.raises(wasm.guest_thread.WallClock):
        guest_thread.in_guest_thread(slow_guest)
    assert guest_threads() == []
    assert told == []
