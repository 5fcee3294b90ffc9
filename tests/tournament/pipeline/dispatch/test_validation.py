"""Tests for the process pool that validates job results."""

from __future__ import annotations

import os
import signal
from concurrent.futures import CancelledError
from concurrent.futures.process import BrokenProcessPool
from multiprocessing import active_children

import pytest

from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT
from tournament.pipeline.dispatch.validation import Validator, validate_result

SPEC = {"matches": []}


@pytest.fixture
def validator():
    made = Validator()
    yield made
    made.close()


@pytest.mark.parametrize(
    "result", [None, 7, [], {}, {"matches": 3}, {"matches": [{}] * 3}, "x" * 9]
)
def test_a_malformed_result_is_rejected_with_a_message(result):
    assert validate_result(SPEC, result).problems


def test_an_unreadable_spec_also_rejects_the_result():
    assert validate_result({}, {"matches": 3}).problems


def test_validation_runs_in_another_process(validator):
    assert validator.submit(SPEC, {}).result(timeout=LONG_TIMEOUT).problems
    assert len(active_children()) == 1
    validator.close()
    assert active_children() == []


def test_a_validation_is_retried_if_its_process_was_killed(validator, tmp_path):
    assert validator.run(jobs.die_until, str(tmp_path), 1).result(timeout=LONG_TIMEOUT) == 1


def test_a_validation_that_kills_its_process_affects_no_other(tmp_path):
    validator, pipe = Validator(2), tmp_path / "pipe"
    os.mkfifo(pipe)
    try:
        other = validator.run(os.open, pipe, os.O_RDONLY)  # blocks until a writer opens the pipe
        with pytest.raises(BrokenProcessPool):
            validator.run(os._exit, 1).result(timeout=LONG_TIMEOUT)
        with pipe.open("w"):
            assert other.result(timeout=LONG_TIMEOUT) > 0
        assert validator.submit(SPEC, {}).result(timeout=LONG_TIMEOUT)
    finally:
        validator.close()


def test_a_stuck_validation_times_out(validator):
    validator.submit(SPEC, {}).result(timeout=LONG_TIMEOUT)
    for child in active_children():
        os.kill(child.pid, signal.SIGSTOP)
    validator.seconds = 0.01
    with pytest.raises(TimeoutError):
        validator.submit(SPEC, {}).result(timeout=LONG_TIMEOUT)
    assert active_children() == []
    validator.seconds = LONG_TIMEOUT
    assert validator.submit(SPEC, {}).result(timeout=LONG_TIMEOUT)


def test_closing_does_not_wait_for_pending_validations(validator):
    validator.submit(SPEC, {}).result(timeout=LONG_TIMEOUT)
    for child in active_children():
        os.kill(child.pid, signal.SIGSTOP)
    checks = [validator.submit(SPEC, {}) for _ in range(2)]
    validator.close()
    for check in checks:
        with pytest.raises((BrokenProcessPool, CancelledError)):
            check.result(timeout=LONG_TIMEOUT)
    assert active_children() == []
