"""Has a judge look at outputs, and bears a judge that fails."""

from __future__ import annotations

import logging
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from pymw_bridge.boinc.judging.judge import Finding, Judge
from pymw_bridge.boinc.judging.lifecycle import is_unchecked
from pymw_bridge.boinc.rows import Result, Workunit

__all__ = ["Examiner"]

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
