"""Tests for `DocumentJudge`, which reads output files and computes the digests to compare."""

from __future__ import annotations

import gzip

import pytest

from pymw_bridge.boinc.task_documents import pack_output
from pymw_bridge.boinc.validation.output_check import DocumentJudge, Finding, result_digest
from pymw_bridge.codec import ResultDocument
from tests.pymw_bridge.boinc.validation.factories import a_success, a_workunit

FAILURE = {"type": "ValueError", "message": "no", "traceback": "line 1"}


@pytest.fixture
def examined(tmp_path):
    """Provide `examined(*contents)`, which returns the validator's `Finding` for each output file.

    Each argument is the content of one file, or None for a missing file.
    """

    def examine(*contents, **options):
        jobs = []
        for number, content in enumerate(contents, start=1):
            path = tmp_path / str(number)
            if content is not None:
                path.write_bytes(content)
            jobs.append((a_workunit(), a_success(number), path))
        return DocumentJudge(**options).examine(jobs)

    return examine


def test_equal_values_have_equal_digests_whatever_was_printed(examined):
    one, two, other = examined(
        pack_output(ResultDocument(ok=True, value={"a": 1}, stdout="x", seconds=1.0)),
        pack_output(ResultDocument(ok=True, value={"a": 1}, stderr="y", seconds=2.0)),
        pack_output(ResultDocument(ok=True, value={"a": 2})),
    )
    assert one == two
    assert one.digest != other.digest
    assert one == Finding(one.digest)


def test_a_task_error_has_a_digest_that_ignores_the_traceback():
    failed = ResultDocument(ok=False, error=FAILURE)
    elsewhere = ResultDocument(ok=False, error={**FAILURE, "traceback": "line 2"})
    another = ResultDocument(ok=False, error={**FAILURE, "type": "KeyError"})
    assert result_digest(failed) == result_digest(elsewhere)
    assert result_digest(failed) != result_digest(another)
    assert result_digest(failed) != result_digest(ResultDocument(ok=True))


@pytest.mark.parametrize(
    "content",
    [
        None,
        b"",
        b"no gzip",
        pack_output(ResultDocument(ok=True))[:-3],
        pack_output(ResultDocument(ok=True)) + b"more",
        gzip.compress(b"[]"),
        gzip.compress(b"\xff"),
        gzip.compress(b"{" * 100_000),
    ],
    ids=["missing", "empty", "text", "cut off", "too long", "no document", "bytes", "deep"],
)
def test_an_unreadable_output_is_rejected_but_not_marked_as_forged(examined, content):
    fine = pack_output(ResultDocument(ok=True))
    bad, good = examined(content, fine)
    assert bad.problem
    assert not bad.digest
    assert not bad.forged
    assert good.digest


def test_a_decompression_bomb_is_refused(examined):
    (finding,) = examined(gzip.compress(b" " * 10_000_000), max_bytes=100_000)
    assert "100000 bytes" in finding.problem


@pytest.mark.parametrize(
    "fields", [{}, {"digest": "x", "problem": "y"}, {"digest": "x", "forged": True}]
)
def test_an_inconsistent_finding_cannot_be_created(fields):
    with pytest.raises(ValueError, match=r"Finding"):
        Finding(**fields)
