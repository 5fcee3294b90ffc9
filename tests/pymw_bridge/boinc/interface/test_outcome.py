"""What the end of a workunit is to its task."""

from __future__ import annotations

import pytest

from pymw_bridge import TaskError, TaskTimeout, WorkerDied, WorkunitFailed
from pymw_bridge.boinc.documents import write_output
from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.states import ErrorMask, Outcome
from pymw_bridge.boinc.tasks.outcome import ending
from pymw_bridge.codec import ResultDocument


@pytest.fixture
def end_of(tmp_path):
    """end_of(document=…, mask=…, results=…) -> Ending"""

    def find(document=None, *, mask=ErrorMask.NONE, results=None):
        workunit = Workunit(1, "w", "", "pymw", 0.0, 0.0, canonical=2, error_mask=mask)
        if document is not None:
            write_output(tmp_path / "w_1", document)
        known = [Result(2, "w_1", 1, 0.0, sent=5.0)] if results is None else results
        return ending(workunit, known, lambda name: tmp_path / name)

    return find


def failure(kind):
    error = {"type": kind, "message": "why", "traceback": "where"}
    return ResultDocument(ok=False, error=error, stdout="out", stderr="err")


def test_a_value_comes_with_what_was_printed_and_when_it_began(end_of):
    end = end_of(ResultDocument(ok=True, value=[1], stdout="out", stderr="err"))
    assert (end.kind, end.value, end.stdout, end.stderr, end.began) == (
        None,
        [1],
        "out",
        "err",
        5.0,
    )


@pytest.mark.parametrize(
    ("kind", "expected"),
    [
        ("ValueError", TaskError),
        ("OutOfFuel", TaskTimeout),
        ("OutOfMemory", WorkerDied),
        ("StackExhausted", WorkerDied),
        ("Trapped", WorkerDied),
    ],
)
def test_an_error_has_the_kind_that_other_interfaces_give_it(end_of, kind, expected):
    end = end_of(failure(kind))
    assert (end.kind, end.exc_type) == (expected, kind)
    assert (end.message, end.traceback, end.stdout, end.stderr) == ("why", "where", "out", "err")


def test_an_output_that_cannot_be_read_is_no_result(end_of, tmp_path):
    assert end_of().kind is WorkunitFailed
    (tmp_path / "w_1").write_bytes(b"no gzip")
    end = end_of()
    assert end.kind is WorkunitFailed
    assert "cannot be read" in end.message


def test_a_canonical_result_that_is_not_there_is_no_result(end_of):
    assert end_of(results=[]).kind is WorkunitFailed


@pytest.mark.parametrize("mask", [mask for mask in ErrorMask if mask])
def test_every_reason_has_its_sentence(end_of, mask):
    end = end_of(mask=mask, results=[])
    assert end.kind is WorkunitFailed
    assert end.message.startswith("no host returned a valid result: ")
    assert len(end.message) > len("no host returned a valid result: ") + 10


def attempt(number, status, **fields):
    return Result(
        number, f"w_{number}", 1, 0.0, outcome=Outcome.CLIENT_ERROR, exit_status=status, **fields
    )


def test_the_last_failure_is_told(end_of):
    results = [
        attempt(1, 1, received=9.0, stderr="last"),
        attempt(2, 11, received=5.0, stderr="first"),
        Result(3, "w_3", 1, 0.0, received=10.0, problem="forged"),
    ]
    end = end_of(mask=ErrorMask.TOO_MANY_ERRORS | ErrorMask.TOO_MANY_TOTAL, results=results)
    assert end.stderr == "last"
    errors, attempts, status, problem = end.message.split("; ")
    assert errors.endswith("too many hosts failed")
    assert "maximum number of attempts" in attempts
    assert status.endswith("status 1")
    assert problem == "forged"


@pytest.mark.parametrize(("other", "kind"), [(197, TaskTimeout), (1, WorkunitFailed)])
def test_only_what_was_too_slow_everywhere_is_a_timeout(end_of, other, kind):
    results = [attempt(1, 197), attempt(2, other)]
    assert end_of(mask=ErrorMask.TOO_MANY_ERRORS, results=results).kind is kind
