"""Tests for converting a finished workunit into its task's value or error."""

from __future__ import annotations

import pytest

from pymw_bridge import TaskError, TaskTimeout, WorkerDied, WorkunitFailed
from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.states import ErrorMask, Outcome
from pymw_bridge.boinc.task_documents import write_output
from pymw_bridge.boinc.tasks.outcome import outcome_of_workunit
from pymw_bridge.codec import ResultDocument


@pytest.fixture
def end_of(tmp_path):
    """Provide `end_of(document, mask=..., results=...)`, which returns a finished task's
    `TaskOutcome`.

    `document` is the content of the workunit's output file, and `mask` is the workunit's error
    mask.
    """

    def find(document=None, *, mask=ErrorMask.NONE, results=None):
        workunit = Workunit(1, "w", "", "pymw", 0.0, 0.0, canonical=2, error_mask=mask)
        if document is not None:
            write_output(tmp_path / "w_1", document)
        known = [Result(2, "w_1", 1, 0.0, sent=5.0)] if results is None else results
        return outcome_of_workunit(workunit, known, lambda name: tmp_path / name)

    return find


def failure(kind):
    error = {"type": kind, "message": "why", "traceback": "where"}
    return ResultDocument(ok=False, error=error, stdout="out", stderr="err")


def test_a_successful_outcome_has_the_value_output_and_start_time(end_of):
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
def test_errors_map_to_the_same_exceptions_as_on_other_interfaces(end_of, kind, expected):
    end = end_of(failure(kind))
    assert (end.kind, end.exc_type) == (expected, kind)
    assert (end.message, end.traceback, end.stdout, end.stderr) == ("why", "where", "out", "err")


def test_an_unreadable_output_fails_the_task(end_of, tmp_path):
    assert end_of().kind is WorkunitFailed
    (tmp_path / "w_1").write_bytes(b"no gzip")
    end = end_of()
    assert end.kind is WorkunitFailed
    assert "cannot be read" in end.message


def test_a_missing_canonical_result_fails_the_task(end_of):
    assert end_of(results=[]).kind is WorkunitFailed


@pytest.mark.parametrize("mask", [mask for mask in ErrorMask if mask])
def test_every_error_mask_flag_has_a_message(end_of, mask):
    end = end_of(mask=mask, results=[])
    assert end.kind is WorkunitFailed
    assert end.message.startswith("no host returned a valid result: ")
    assert len(end.message) > len("no host returned a valid result: ") + 10


def attempt(number, status, **fields):
    return Result(
        number, f"w_{number}", 1, 0.0, outcome=Outcome.CLIENT_ERROR, exit_status=status, **fields
    )


def test_the_most_recent_failure_is_reported(end_of):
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
def test_a_task_times_out_only_if_every_host_exceeded_the_time_limit(end_of, other, kind):
    results = [attempt(1, 197), attempt(2, other)]
    assert end_of(mask=ErrorMask.TOO_MANY_ERRORS, results=results).kind is kind
