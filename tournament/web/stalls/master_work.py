"""A list of the work other than tournaments that the master process should be doing.

The master process schedules matches. Besides tournaments, it handles practice matches, re-runs of
disputed matches and scheduled actions. The list is used to detect when this work is stuck.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.db.models import Max
from django.utils import timezone

from tournament.classroom.disputes.models import Contest
from tournament.classroom.practice.models import Practice, PracticeState
from tournament.classroom.practice.selectors import running_tournaments
from tournament.core.background.work import WorkState
from tournament.core.plurals import counted
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.models import AuditEvent
from tournament.pipeline.planning import extensions
from tournament.pipeline.planning.start import AUTO_START_TIMEOUT as CHECK_TIMEOUT

from .stall import latest
from .tournaments import PROGRESS_TIMEOUT, SLOW_FACTOR, START_TIMEOUT, longest_match, queue_progress

_STOPPING_ACTIONS = (Action.FINISH, Action.PAUSE, Action.CANCEL, Action.AUTO_PAUSED)


@dataclass(frozen=True)
class MasterTask:
    """A piece of work that the master process should be doing.

    `since` is the time of its last progress. The work counts as stuck after `timeout` without
    progress.
    """

    name: str
    since: datetime
    timeout: timedelta


def master_tasks(course: Course) -> list[MasterTask]:
    """Return the work other than tournaments that the master process should be doing
    for a course.
    """
    return [*_practice(course), *_disputes(course), *_scheduled(course)]


def last_tournament_stop() -> datetime | None:
    """Return the time at which a tournament last stopped running, which lets practice resume."""
    stops = AuditEvent.objects.filter(action__in=_STOPPING_ACTIONS).order_by("-pk")
    return stops.values_list("at", flat=True).first()


def _practice(course: Course) -> Iterator[MasterTask]:
    """Yield one `MasterTask` for the course's waiting practice requests, if any are due.

    All courses share one practice queue, which is paused while any tournament is running.
    """
    queue = Practice.objects.filter(state=PracticeState.WAITING, team__course=course)
    waiting = list(queue.values_list("created_at", "conditions"))
    if not waiting or running_tournaments().exists():
        return
    since = latest(
        min(created for created, _ in waiting),
        Practice.objects.aggregate(last=Max("progressed_at"))["last"],
        last_tournament_stop(),
    )
    longest = max(longest_match(one["length"], one["limits"]) for _, one in waiting)
    yield MasterTask(counted(len(waiting), "practice request"), since, PROGRESS_TIMEOUT + longest)


def _disputes(course: Course) -> Iterator[MasterTask]:
    """Yield one `MasterTask` if any of the course's disputed matches are waiting to be re-run.

    All courses share one queue of re-runs, which are played one at a time. A re-run also waits for
    the tournament jobs that started before it. Progress on any of this work therefore counts as
    progress for the course.
    """
    queue = Contest.objects.filter(state__in=(WorkState.QUEUED, WorkState.RUNNING))
    rows = list(queue.values_list("job__tournament__course", "created_at", "job__seconds"))
    created = [at for owner, at, _ in rows if owner == course.pk]
    if not created:
        return
    since = latest(min(created), Contest.objects.aggregate(last=Max("finished_at"))["last"])
    started = queue.aggregate(last=Max("started_at"))["last"]
    if started is not None:
        _, since = queue_progress(started, since)
    longest = timedelta(seconds=max(seconds or 0.0 for *_, seconds in rows))
    yield MasterTask(
        counted(len(created), "dispute"), since, PROGRESS_TIMEOUT + SLOW_FACTOR * longest
    )


def _scheduled(course: Course) -> Iterator[MasterTask]:
    now = timezone.now()
    hidden = course.tournaments.filter(public_at__lte=now)
    for name, at in hidden.values_list("name", "public_at"):
        yield MasterTask(f"publishing the results of {name}", at or now, START_TIMEOUT)
    for name, at in course.series.filter(next_at__lte=now).values_list("name", "next_at"):
        yield MasterTask(f"scheduling the next run of {name}", at or now, START_TIMEOUT)
    ended = extensions.unsettled_extensions().filter(tournament__course=course)
    for team, until, started in ended.values_list("team__name", "until", "tournament__started_at"):
        yield MasterTask(
            f"entering {team} after its extension", latest(until, started), CHECK_TIMEOUT
        )
