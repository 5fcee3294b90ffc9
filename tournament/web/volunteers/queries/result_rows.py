"""Results as lines of a list: each with its phase, its words and the job it is about."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime

from tournament.domain.tournaments.labels import duration
from tournament.domain.tournaments.models import Job
from tournament.volunteers.models import Result
from tournament.web.common.templatetags.components import moment
from tournament.web.volunteers.result_phases import Phase, phase_of
from tournament.web.volunteers.status_text import result_words

MAX_SAID = 4000
"""Characters of the end of a failed program's output that a page shows."""
TELLING = (Phase.BROKEN, Phase.REFUSED)


@dataclass(frozen=True)
class ResultLine:
    """A result as a person sees it; `job` is None for tasks of other programs."""

    result: Result
    phase: Phase
    words: str
    job: Job | None = None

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
    def took(self) -> str:
        """How long it was computed, once it is over; "" if that is unknown."""
        row = self.result
        return duration(row.elapsed) if row.elapsed and not self.is_running else ""

    @property
    def said(self) -> str:
        """What the program left behind when it failed; needs `stderr`."""
        return self.result.stderr[-MAX_SAID:] if self.phase in TELLING else ""

    @property
    def deadline(self) -> datetime | None:
        return moment(self.result.deadline)

    @property
    def since(self) -> datetime | None:
        """Since when it is in its phase, as far as its row tells."""
        row = self.result
        if self.phase == Phase.UNSENT:
            return moment(row.created)
        return moment(row.sent if self.phase == Phase.COMPUTING else row.received)


def line_of(result: Result, job: Job | None = None) -> ResultLine:
    """The line of a result; no query."""
    phase = phase_of(result.server_state, result.outcome, result.validate_state)
    return ResultLine(result, phase, result_words(result, phase), job)


def lines_of(results: Iterable[Result]) -> list[ResultLine]:
    """The lines of results, which need their `workunit`, with their jobs. One query."""
    rows = list(results)
    jobs = jobs_by_key(row.workunit.key for row in rows)
    return [line_of(row, jobs.get(job_key(row.workunit.key))) for row in rows]


def job_key(task_key: str) -> str:
    """The key of the job that a task is about (see `Job.task_key`)."""
    return task_key.rpartition("#")[0]


def jobs_by_key(task_keys: Iterable[str]) -> dict[str, Job]:
    """The jobs of tasks by their own keys, with both teams. One query."""
    keys = {job_key(key) for key in task_keys} - {""}
    jobs = Job.objects.filter(key__in=keys).select_related("first__team", "second__team")
    return {job.key: job for job in jobs.defer("spec")}
