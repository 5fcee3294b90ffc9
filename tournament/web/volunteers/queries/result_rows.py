"""BOINC results as table rows, each with its status, an explanation and its tournament job."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace
from datetime import datetime

from tournament.domain.accounts.models import User
from tournament.domain.permissions import Resource, allowed, course_access
from tournament.domain.tournaments.labels import format_duration
from tournament.domain.tournaments.models import Job
from tournament.volunteers.models import Result
from tournament.web.common.templatetags.components import moment
from tournament.web.volunteers.result_phases import Phase, phase_of
from tournament.web.volunteers.status_text import explain_result

MAX_ERROR_OUTPUT = 4000
"""Maximum number of characters to show from the end of a failed program's output."""
FAILED_PHASES = (Phase.BROKEN, Phase.REFUSED)


@dataclass(frozen=True)
class ResultRow:
    """A BOINC result prepared for display.

    `job` is None if the task is not a tournament job, or if the visitor may not see the job.
    In that case, `secrets` has the names that the row must not show.
    """

    result: Result
    phase: Phase
    description: str
    job: Job | None = None
    secrets: tuple[str, ...] = ()

    @property
    def is_running(self) -> bool:
        return self.phase == Phase.COMPUTING

    @property
    def sent(self) -> datetime | None:
        return moment(self.result.sent)

    @property
    def percent(self) -> int:
        return round(100 * min(1.0, max(0.0, self.result.progress)))

    @property
    def elapsed_text(self) -> str:
        row = self.result
        return format_duration(row.elapsed) if row.elapsed and not self.is_running else ""

    @property
    def error_output(self) -> str:
        """The end of the volunteer app's stderr if the result failed or was rejected, or else "".

        To avoid an extra query, do not defer the `stderr` field when loading the result.
        """
        if self.phase not in FAILED_PHASES:
            return ""
        return _without(self.secrets, self.result.stderr)[-MAX_ERROR_OUTPUT:]

    @property
    def deadline(self) -> datetime | None:
        return moment(self.result.deadline)

    @property
    def since(self) -> datetime | None:
        """The time at which the result reached its status, estimated from its timestamps."""
        row = self.result
        if self.phase == Phase.UNSENT:
            return moment(row.created)
        return moment(row.sent if self.phase == Phase.COMPUTING else row.received)


def build_result_row(result: Result, job: Job | None = None) -> ResultRow:
    phase = phase_of(result.server_state, result.outcome, result.validate_state)
    return ResultRow(result, phase, explain_result(result, phase), job)


def build_result_rows(results: Iterable[Result], viewer: User) -> list[ResultRow]:
    """Build a table row for each BOINC result, with its job if `viewer` may open the job's page.

    To avoid further queries, the caller must load `results` with `select_related("workunit")`.
    """
    rows = list(results)
    jobs = jobs_by_key(row.workunit.key for row in rows)
    return [_row_for(viewer, row, jobs.get(job_key(row.workunit.key))) for row in rows]


def _row_for(viewer: User, result: Result, job: Job | None) -> ResultRow:
    if job is None or _may_open(viewer, job):
        return build_result_row(result, job)
    row = build_result_row(result)
    names = (job.key, job.tournament.slug, job.first.team.name, job.second.team.name)
    return replace(row, description=_without(names, row.description), secrets=names)


def _may_open(viewer: User, job: Job) -> bool:
    access = course_access(viewer)[job.tournament.course_id]
    is_public = access.is_visible and job.tournament.shows(job.finished_at)
    return is_public or allowed(viewer, Resource.STAFF, access.course)


def _without(names: Collection[str], text: str) -> str:
    """Blank out the names, which an error message from a host or the validator may quote."""
    choices = "|".join(map(re.escape, sorted(names, key=len, reverse=True)))
    return re.sub(rf"(?<!\w)(?:{choices})(?!\w)", "…", text) if names else text


def job_key(task_key: str) -> str:
    return task_key.rpartition("#")[0]


def jobs_by_key(task_keys: Iterable[str]) -> dict[str, Job]:
    """Return the tasks' jobs, with their tournaments and teams loaded, by job key."""
    keys = {job_key(key) for key in task_keys} - {""}
    jobs = Job.objects.filter(key__in=keys)
    jobs = jobs.select_related("tournament", "first__team", "second__team")
    return {job.key: job for job in jobs.defer("spec")}
