"""A list of the work other than tournaments that the master process should be doing.

The master process schedules matches. Besides tournaments, it handles trial and practice matches,
re-runs of disputed matches and scheduled actions.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.db.models import Value
from django.db.models.functions import Coalesce, Greatest
from django.utils import timezone

from tournament.classroom.queues import DisputeQueue, PracticeQueue, trials_idle_since
from tournament.core.background.backlog import Backlog
from tournament.core.plurals import counted
from tournament.domain.courses.models import Course
from tournament.pipeline.planning import extensions
from tournament.pipeline.planning.start import AUTO_START_TIMEOUT as CHECK_TIMEOUT
from tournament.pipeline.submissions import trials

from .tournaments import PROGRESS_TIMEOUT, SLOW_FACTOR, START_TIMEOUT

_SCHEDULED = {
    "release": ("releasing the results of {}", START_TIMEOUT),
    "run": ("scheduling the next run of {}", START_TIMEOUT),
    "entry": ("entering {} after its extra time", CHECK_TIMEOUT),
}


@dataclass(frozen=True)
class MasterTask:
    """A piece of work that the master process should be doing.

    `since` is the time of its last progress. The work counts as stuck after `timeout` without
    progress.
    """

    name: str
    since: datetime
    timeout: timedelta


def master_tasks(course: Course, queues: list[Backlog] | None) -> list[MasterTask]:
    may_have_trials = queues is None or any(one.kind == trials.KIND for one in queues)
    since = trials_idle_since(course) if may_have_trials else None
    waiting = [MasterTask("trial matches", since, PROGRESS_TIMEOUT)] if since else []
    return [*waiting, *_queued(course), *_scheduled(course)]


def _queued(course: Course) -> Iterator[MasterTask]:
    practice, disputes = PracticeQueue(course), DisputeQueue(course)
    if since := practice.idle_since():
        timeout = PROGRESS_TIMEOUT + practice.longest_item()
        yield MasterTask(counted(practice.waiting, "practice request"), since, timeout)
    if since := disputes.idle_since():
        timeout = PROGRESS_TIMEOUT + SLOW_FACTOR * disputes.longest_item()
        yield MasterTask(counted(disputes.waiting + disputes.running, "dispute"), since, timeout)


def _scheduled(course: Course) -> Iterator[MasterTask]:
    now = timezone.now()
    hidden = course.tournaments.filter(
        public_at__lte=now, waits_for__isnull=True, started_at__isnull=False
    )
    series = course.series.filter(next_at__lte=now)
    ended = extensions.unsettled_extensions().filter(tournament__course=course)
    ended = ended.annotate(due=Greatest("until", Coalesce("tournament__started_at", "until")))
    releases, runs, entries = (
        rows.order_by().values_list(Value(kind), *fields)
        for kind, rows, fields in (
            ("release", hidden, ("name", "public_at")),
            ("run", series, ("name", "next_at")),
            ("entry", ended, ("team__name", "due")),
        )
    )
    for kind, name, since in releases.union(runs, entries, all=True).order_by():
        text, timeout = _SCHEDULED[kind]
        yield MasterTask(text.format(name), since, timeout)
