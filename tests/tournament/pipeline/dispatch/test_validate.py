from __future__ import annotations

import os
import signal
from concurrent.futures import CancelledError
from concurrent.futures.process import BrokenProcessPool
from multiprocessing import active_children

import pytest

from tests.pymw_bridge.master import jobs
from tests.timeouts import PLENTY
from tournament.pipeline.dispatch.validate import Validator, problems_of

SPEC = {"matches": []}


@pytest.fixture
def validator():
    made = Validator()
    yield made
    made.close()


@pytest.mark.parametrize(
    "result", [None, 7, [], {}, {"matches": 3}, {"matches": [{}] * 3}, "x" * 9]
)
def test_nonsense_is_refused_with_a_sentence(result):
    assert problems_of(SPEC, result)


def test_a_check_that_cannot_read_its_own_job_is_a_refusal_too():
    assert "cannot be read" in problems_of({}, {"matches": 3})[0] or problems_of({}, {})


def test_checks_run_in_another_process(validator):
    assert validator.submit(SPEC, {}).result(timeout=PLENTY)
    assert len(active_children()) == 1
    validator.close()
    assert active_children() == []


def test_a_check_whose_process_was_killed_is_made_again(validator, tmp_path):
    assert validator.run(jobs.die_until, str(tmp_path), 1).result(timeout=PLENTY) == 1


def test_a_check_that_ends_its_process_ends_no_other(tmp_path):
    validator, pipe = Validator(2), tmp_path / "pipe"
    os.mkfifo(pipe)
    try:
        other = validator.run(os.open, pipe, os.O_RDONLY)  # waits for a writer
        with pytest.raises(BrokenProcessPool):
            validator.run(os._exit, 1).result(timeout=PLENTY)
        with pipe.open("w"):
            assert other.result(timeout=PLENTY) > 0
        assert validator.submit(SPEC, {}).result(timeout=PLENTY)
    finally:
        validator.close()


def test_a_check_that_is_stuck_is_given_up(validator):
    validator.submit(SPEC, {}).result(timeout=PLENTY)
    for child in active_children():
        os.kill(child.pid, signal.SIGSTOP)
    validator.seconds = 0.01
    with pytest.raises(TimeoutError):
        validator.submit(SPEC, {}).result(timeout=PLENTY)
    assert active_children() == []
    validator.seconds = PLENTY
    assert validator.submit(SPEC, {}).result(timeout=PLENTY)


def test_the_end_waits_for_no_check(validator):
    validator.submit(SPEC, {}).result(timeout=PLENTY)
    for child in active_children():
        os.kill(child.pid, signal.SIGSTOP)
    checks = [validator.submit(SPEC, {}) for _ in range(2)]
    validator.close()
    for check in checks:
        with pytest.raises((BrokenProcessPool, CancelledError)):
            check.result(timeout=PLENTY)
    assert active_children() == []
