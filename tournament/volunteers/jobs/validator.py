"""The BOINC project's output validator, which checks hosts' outputs in separate processes."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from concurrent.futures import Future
from concurrent.futures.process import BrokenProcessPool
from pathlib import Path
from typing import Any

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.validation.output_check import Finding
from tournament.domain.tournaments.models import Job
from tournament.pipeline.dispatch.validation import Validator

from .output_check import validate_output_file

_OBSOLETE = Finding(problem="The job has been requeued or no longer exists.", obsolete=True)
_TIMED_OUT = Finding(problem="Validating the result took too long.")
# Not marked as forged, because the host may not be the cause of the crash.
_CRASHED = Finding(problem="The validation process crashed while checking this result.")

HostOutput = tuple[Workunit, Result, Path]


class MatchJudge:
    """The validator that checks each `play_job` output against the spec of its workunit's job."""

    def __init__(self, checker: Validator) -> None:
        self._checker = checker

    def examine(self, jobs: Sequence[HostOutput]) -> list[Finding]:
        """Return a `Finding` for each host's output. Implements the BOINC bridge's `Judge`."""
        specs = _specs({workunit.key for workunit, _, _ in jobs})
        checks = [
            self._checker.run(validate_output_file, specs[workunit.key], path)
            if workunit.key in specs
            else None
            for workunit, _, path in jobs
        ]
        return [_OBSOLETE if check is None else wait_for_finding(check) for check in checks]


def wait_for_finding(check: Future[Finding]) -> Finding:
    """Wait for the validation of a host's output. A timeout or crash also gives a `Finding`."""
    try:
        return check.result()
    except TimeoutError:
        return _TIMED_OUT
    except BrokenProcessPool:
        return _CRASHED


def _specs(keys: Collection[str]) -> dict[str, Any]:
    """Return a dict from PyMW task key to job spec, for the tasks that are still current.

    Requeuing gives a job a new task key and may change its spec, for example its seeds. An honest
    output for the earlier task would look forged if it were checked against the new spec.
    """
    jobs = Job.objects.filter(key__in={key.rpartition("#")[0] for key in keys})
    return {job.task_key: job.spec for job in jobs.only("key", "generation", "spec")}
