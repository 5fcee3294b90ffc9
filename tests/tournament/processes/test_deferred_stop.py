"""Tests that a stop signal waits for a safe point."""

import signal

import pytest

from tournament.processes.deferred_stop import DeferredStop


@pytest.fixture
def delivered():
    """The signals that reached the process's own handler for SIGTERM."""
    numbers = []
    before = signal.signal(signal.SIGTERM, lambda number, frame: numbers.append(number))
    yield numbers
    signal.signal(signal.SIGTERM, before)


@pytest.mark.parametrize(("signals", "expected"), [(1, ["finished"]), (2, [])])
def test_only_a_second_signal_interrupts_the_work(delivered, signals, expected):
    steps = []

    def work():
        with DeferredStop():
            for _ in range(signals):
                signal.raise_signal(signal.SIGTERM)
            steps.append("finished")

    with pytest.raises(SystemExit):
        work()
    assert (steps, delivered) == (expected, [signal.SIGTERM])
