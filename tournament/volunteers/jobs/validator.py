"""The validator's eyes: outputs are held against their jobs, in the checking processes."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from concurrent.futures import Future
from concurrent.futures.process import BrokenProcessPool
from pathlib import Path
from typing import Any

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.validation.output_check import Finding
from tournament.domain.tournaments.models import Job
from tournament.pipeline.dispatch.validate import Validator

from .output_check import finding_of

_GONE = Finding(problem="The job no longer exists.")
_TOO_SLOW = Finding(problem="Validating the result took too long.")
# Whoever stops that process, its host is not to be called a liar for it.
_DEADLY = Finding(problem="The validation process crashed while checking this result.")

Examined = tuple[Workunit, Result, Path]


class MatchJudge:
    """Has outputs of `play_job` held against the specs of the jobs whose keys they have."""

    def __init__(self, checker: Validator) -> None:
        self._checker = checker

    def examine(self, jobs: Sequence[Examined]) -> list[Finding]:
        """See `pymw_bridge.boinc.validation.output_check.Judge`."""
        specs = _specs({workunit.key for workunit, _, _ in jobs})
        checks = [
            self._checker.run(finding_of, specs[workunit.key], path)
            if workunit.key in specs
            else None
            for workunit, _, path in jobs
        ]
        return [_GONE if check is None else outcome(check) for check in checks]


def outcome(check: Future[Finding]) -> Finding:
    """What a checking process finds, or what became of it."""
    try:
        return check.result()
    except TimeoutError:
        return _TOO_SLOW
    except BrokenProcessPool:
        return _DEADLY


def _specs(keys: Collection[str]) -> dict[str, Any]:
    """The specs of the jobs that these tasks are for, by the keys of the tasks.

    A job keeps its spec when it is played again: what hosts computed for it before is no worse.
    """
    job_of = {key: key.rpartition("#")[0] for key in keys}
    jobs = Job.objects.filter(key__in=set(job_of.values()))
    specs = dict(jobs.values_list("key", "spec"))
    return {key: specs[job] for key, job in job_of.items() if job in specs}
