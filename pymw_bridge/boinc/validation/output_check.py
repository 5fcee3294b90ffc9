"""The validator's check of individual output files, before results are compared with each other.

A `Judge` reads the files. The `Examiner` calls the judge and handles its crashes.
"""

from __future__ import annotations

import hashlib
import logging
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.task_documents import read_output
from pymw_bridge.boinc.validation.transitioner import is_unchecked
from pymw_bridge.codec import ResultDocument, canonical
from pymw_bridge.errors import CodecError

__all__ = ["DocumentJudge", "Examiner", "Finding", "Judge", "result_digest"]


_MAX_OUTPUT_BYTES = 64 << 20


@dataclass(frozen=True, slots=True)
class Finding:
    """The result of checking one output file.

    - `digest` is equal for two outputs if and only if they agree.
    - `faults` is True if the output blames a submitted program for a fault.
    - `problem` is the reason for rejecting the output, or "" if it is accepted.
    - `forged` is True if no honest computation could have produced the output.
    - `obsolete` is True if the workunit's task has been replaced or withdrawn. The output is then
      dropped, and the host is neither credited nor blamed.
    """

    digest: str = ""
    faults: bool = False
    problem: str = ""
    forged: bool = False
    obsolete: bool = False

    def __post_init__(self) -> None:
        if bool(self.digest) is bool(self.problem):
            raise ValueError("a Finding must have either a digest or a problem, but not both")
        if self.forged and not self.problem:
            raise ValueError("a Finding marked as forged must give the reason in `problem`")


class Judge(Protocol):
    """Interface for checking output files. It may use subprocesses but must not use the store."""

    def examine(self, jobs: Sequence[tuple[Workunit, Result, Path]]) -> list[Finding]:
        """Return one `Finding` for each (workunit, result, output path), in the same order.

        The files are untrusted, and any defect in a file must be reported as a finding. An
        exception means that the judge itself failed, and the results are checked again later.
        """


class DocumentJudge:
    """A `Judge` that accepts any readable result, and relies on the quorum to detect false ones.

    `max_bytes` limits both the compressed and the decompressed size of a file.
    """

    def __init__(self, *, max_bytes: int = _MAX_OUTPUT_BYTES) -> None:
        self._max_bytes = max_bytes

    def examine(self, jobs: Sequence[tuple[Workunit, Result, Path]]) -> list[Finding]:
        return [self._finding(path) for _, _, path in jobs]

    def _finding(self, path: Path) -> Finding:
        try:
            return Finding(result_digest(read_output(path, self._max_bytes)))
        except CodecError as error:
            return Finding(problem=str(error))


def result_digest(document: ResultDocument) -> str:
    """Return the SHA-256 hex digest of a task's return value or error type.

    Printed output, tracebacks and timings are excluded, because they can differ between hosts.
    """
    error = document.error["type"] if document.error is not None else None
    content = {"ok": document.ok, "value": document.value, "error": error}
    return hashlib.sha256(canonical(content).encode("ascii")).hexdigest()


_log = logging.getLogger(__name__)

_MAX_TRIES = 5  # applies if the judge succeeds on other results; the daemon retries once a minute
_MAX_TRIES_WITHOUT_SUCCESS = 60
_UNREADABLE = Finding(problem="the validator crashed on this result")

Job = tuple[Workunit, Result, Path]


class Examiner:
    """Runs a `Judge` on unchecked outputs, and handles its crashes."""

    def __init__(self, judge: Judge, outputs: Callable[[Result], Path]) -> None:
        self._judge = judge
        self._outputs = outputs
        self._checked = 0  # number of results checked successfully
        self._failures: Counter[int] = Counter()  # keyed by result ID
        # value of `_checked` at each result's first failure
        self._checked_before: dict[int, int] = {}

    def examine(
        self, workunits: Sequence[Workunit], results: Mapping[int, Sequence[Result]]
    ) -> dict[int, Finding | None]:
        """Check the output files of all unchecked results, and return the findings by result ID.

        A value of None means that the output checker (`Judge`) crashed, and the check must be
        retried.

        An output is rejected after `_MAX_TRIES` crashes if the checker has succeeded on other
        outputs in the meantime. Otherwise the checker itself may be broken, so the higher limit
        `_MAX_TRIES_WITHOUT_SUCCESS` applies.
        """
        jobs = [
            (workunit, result, self._outputs(result))
            for workunit in workunits
            for result in results.get(workunit.id, ())
            if is_unchecked(result)
        ]
        found = self._check_batch(jobs)
        if found is None:
            found = {number: one for job in jobs for number, one in self._check_one(job).items()}
        self._checked += sum(finding is not None for finding in found.values())
        return {number: one or self._count_failure(number) for number, one in found.items()}

    def _check_batch(self, jobs: Sequence[Job]) -> dict[int, Finding | None] | None:
        """Return the findings of one call to the `Judge` by result ID, or None if it crashed."""
        if not jobs:
            return {}
        try:
            findings = self._judge.examine(jobs)
            return {job[1].id: one for job, one in zip(jobs, findings, strict=True)}
        except Exception:
            names = ", ".join(result.name for _, result, _ in jobs[:3])
            _log.exception(
                "the validator crashed on a batch of results (%s in total): %s", len(jobs), names
            )
            return None

    def _check_one(self, job: Job) -> dict[int, Finding | None]:
        return self._check_batch([job]) or {job[1].id: None}

    def _count_failure(self, number: int) -> Finding | None:
        """Count a crash on this result. After too many, return a `Finding` that rejects it."""
        self._failures[number] += 1
        no_successes = self._checked_before.setdefault(number, self._checked) == self._checked
        if self._failures[number] < (_MAX_TRIES_WITHOUT_SUCCESS if no_successes else _MAX_TRIES):
            return None
        del self._failures[number], self._checked_before[number]
        return _UNREADABLE
