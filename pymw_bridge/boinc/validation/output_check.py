"""Reading an output file as evidence: what the validator knows of a result by itself.

Has a judge look at outputs, and bears a judge that fails.
"""

from __future__ import annotations

import hashlib
import logging
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

from pymw_bridge.boinc.documents import read_output
from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.validation.transitioner import is_unchecked
from pymw_bridge.codec import ResultDocument, canonical
from pymw_bridge.errors import CodecError

__all__ = ["DocumentJudge", "Examiner", "Finding", "Judge", "result_digest"]


_MOST_BYTES = 64 << 20


@dataclass(frozen=True, slots=True)
class Finding:
    """What is in an output file.

    `digest` is equal exactly for equal evidence. `faults`: it charges somebody's program with a
    fault. `problem` says why the result is refused, "" if it is not; `forged` that no honest
    computing can have made it.
    """

    digest: str = ""
    faults: bool = False
    problem: str = ""
    forged: bool = False

    def __post_init__(self) -> None:
        if bool(self.digest) is bool(self.problem):
            raise ValueError("a Finding must have either a digest or a problem, but not both")
        if self.forged and not self.problem:
            raise ValueError("a Finding marked as forged must give the reason in `problem`")


class Judge(Protocol):
    """Reads output files. May use processes; must not use the store."""

    def examine(self, jobs: Sequence[tuple[Workunit, Result, Path]]) -> list[Finding]:
        """One finding for each job, in their order.

        A file is hostile: whatever is wrong with it is a finding. An exception means that the
        judge could not work; the results are examined again later.
        """


class DocumentJudge:
    """Believes what an output file says, if it can be read: agreement has to do the rest.

    `most_bytes` limits a file, and what it is decompressed to.
    """

    def __init__(self, *, most_bytes: int = _MOST_BYTES) -> None:
        self._most_bytes = most_bytes

    def examine(self, jobs: Sequence[tuple[Workunit, Result, Path]]) -> list[Finding]:
        return [self._finding(path) for _, _, path in jobs]

    def _finding(self, path: Path) -> Finding:
        try:
            return Finding(result_digest(read_output(path, self._most_bytes)))
        except CodecError as error:
            return Finding(problem=str(error))


def result_digest(document: ResultDocument) -> str:
    """SHA-256 (hex) of what a task came to: its value, or the type of its error.

    What it printed, its traceback and its time may differ from host to host.
    """
    error = document.error["type"] if document.error is not None else None
    content = {"ok": document.ok, "value": document.value, "error": error}
    return hashlib.sha256(canonical(content).encode("ascii")).hexdigest()


_log = logging.getLogger(__name__)

_MOST_TRIES = 5  # while the judge manages others; the daemon tries once a minute
_MOST_TRIES_ALONE = 60
_UNREADABLE = Finding(problem="the validator crashed on this result")

Job = tuple[Workunit, Result, Path]


class Examiner:
    """Finds out what is in outputs; `outputs` says where they lie."""

    def __init__(self, judge: Judge, outputs: Callable[[Result], Path]) -> None:
        self._judge = judge
        self._outputs = outputs
        self._managed = 0  # results so far
        self._failures: Counter[int] = Counter()  # by id of result
        self._managed_before: dict[int, int] = {}  # its first failure

    def examine(
        self, workunits: Sequence[Workunit], results: Mapping[int, Sequence[Result]]
    ) -> dict[int, Finding | None]:
        """Findings by id of result, for all that nobody looked at; None: to be tried again later.

        An output on which the judge fails again and again is refused, sooner if it manages others.
        """
        jobs = [
            (workunit, result, self._outputs(result))
            for workunit in workunits
            for result in results.get(workunit.id, ())
            if is_unchecked(result)
        ]
        found = self._together(jobs)
        if found is None:
            found = {number: one for job in jobs for number, one in self._alone(job).items()}
        self._managed += sum(finding is not None for finding in found.values())
        return {number: one or self._failed(number) for number, one in found.items()}

    def _together(self, jobs: Sequence[Job]) -> dict[int, Finding | None] | None:
        """Findings on all, or None."""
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

    def _alone(self, job: Job) -> dict[int, Finding | None]:
        return self._together([job]) or {job[1].id: None}

    def _failed(self, number: int) -> Finding | None:
        """Count a failure on this result; a refusal when it is no more the judge's fault."""
        self._failures[number] += 1
        alone = self._managed_before.setdefault(number, self._managed) == self._managed
        if self._failures[number] < (_MOST_TRIES_ALONE if alone else _MOST_TRIES):
            return None
        del self._failures[number], self._managed_before[number]
        return _UNREADABLE
