"""Functions that collect all stalled work of one tournament, one course or the whole site."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime, timedelta

from django.utils import timezone

from tournament.core.background.backlog import Backlog
from tournament.core.times import age
from tournament.domain.courses.models import Course
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.deadline_rule import end_of
from tournament.domain.tournaments.deadlines import GRACE
from tournament.domain.tournaments.master_lease import MasterStatus
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.selectors import course_todos
from tournament.domain.tournaments.states import UPCOMING_STATES, TournamentState

from . import background, host_shortage, outages, tournaments
from .master_work import MasterTask, master_tasks
from .stall import (
    ASK_TO_RESTART_MASTER,
    INSTRUCTOR_CAN_FIX_HINT,
    RESTART_MASTER,
    Stall,
    elapsed,
)

MASTER_TIMEOUT = timedelta(seconds=30)
"""How long work may wait before the master process is reported as missing.

The delay leaves time for the process to restart.
"""


def site_stalls() -> list[Stall]:
    """Return all stuck work on the site, including work that needs an instructor."""
    master = master_lease.status()
    found = [*_site_wide(master, None), *background.failures()]
    courses = list(Course.objects.filter(archived_at=None))
    for course in courses:
        held = [
            Stall(one.sentence, hint=INSTRUCTOR_CAN_FIX_HINT, is_error=False)
            for one in course_todos(course)
            if not one.can_wait
        ]
        prefix = f"{course.name}: " if len(courses) > 1 else ""
        found += [
            replace(one, sentence=prefix + one.sentence)
            for one in (*master_stalls(course, master), *held)
        ]
    return found


def course_stalls(
    course: Course, queues: list[Backlog], known: list[Tournament] | None = None
) -> list[Stall]:
    """Return a course's stuck work, including stalls in the shared background queues.

    `queues` is the result of `backlog.unfinished`. If the caller has loaded all of the course's
    unfinished tournaments, it can pass them as `known`.
    """
    master = master_lease.status()
    return [*_site_wide(master, queues), *master_stalls(course, master, queues, known)]


def _site_wide(master: MasterStatus, queues: list[Backlog] | None) -> list[Stall]:
    """Return the outages, and the stalled queues unless an outage explains them."""
    return [*outages.stalls(master), *([] if _has_outage(master) else background.stalls(queues))]


def _has_outage(master: MasterStatus) -> bool:
    return any(one.is_error for one in outages.stalls(master))


def master_stalls(
    course: Course,
    master: MasterStatus,
    queues: list[Backlog] | None = None,
    known: list[Tournament] | None = None,
) -> list[Stall]:
    """Return the stalls in the work that the master process does for a course.

    `queues` and `known` are as for `course_stalls`, and each saves a query.
    """
    if course.archived_at or _has_outage(master):
        return []
    states = (*UPCOMING_STATES, TournamentState.RUNNING)
    active = course.tournaments.filter(state__in=states) if known is None else known
    due = {one: _due_since(one) for one in active if one.state in states}
    others = master_tasks(course, queues)
    waiting = [name for one, since in due.items() for name in _overdue(one.name, since)]
    waiting += [name for task in others for name in _overdue(task.name, task.since)]
    has_master = not waiting or master.has_lease
    found = _master_task_stalls(others) if has_master else [_no_master(master, waiting)]
    for tournament, since in due.items():
        stall = host_shortage.host_shortage_stall(tournament, only_urgent=True)
        for one in _shortage_and_progress_stalls(tournament, since if has_master else None, stall):
            found.append(replace(one, sentence=f"{tournament.name}: {one.sentence}"))
    return found


def tournament_stalls(tournament: Tournament) -> list[Stall]:
    """Return the reports of stuck work to show on a tournament's own pages."""
    since = _due_since(tournament)
    is_starting = tournament.state == TournamentState.STARTING
    master = master_lease.status() if since or is_starting else MasterStatus(True, True, [])
    if _has_outage(master) or (is_starting and since is None):
        return [stall for stall in _site_wide(master, None) if stall.is_error]
    if _overdue(tournament.name, since) and not master.has_lease:
        return [_no_master(master, [tournament.name])]
    is_running = tournament.state == TournamentState.RUNNING
    no_host = host_shortage.host_shortage_stall(tournament) if is_running else None
    return [*outages.stalls(master), *_shortage_and_progress_stalls(tournament, since, no_host)]


def _due_since(tournament: Tournament) -> datetime | None:
    """Return since when the tournament has been waiting for the master process, or None."""
    if tournament.state == TournamentState.RUNNING:
        return tournaments.last_result_time(tournament)
    if tournament.state == TournamentState.STARTING:
        return tournaments.ready_since(tournament)
    closes = tournament.submissions_close_at
    is_scheduled = tournament.state == TournamentState.DRAFT and tournament.starts_itself
    if not is_scheduled or closes is None:
        return None
    starts = end_of(closes) + GRACE
    return starts if starts < timezone.now() else None


def _overdue(name: str, since: datetime | None) -> list[str]:
    return [name] if since is not None and age(since) > MASTER_TIMEOUT else []


def _shortage_and_progress_stalls(
    tournament: Tournament, since: datetime | None, no_host: Stall | None
) -> list[Stall]:
    """Return the host shortage `no_host`, if any, plus a `Stall` if the wait is too long.

    `since` is when the tournament began to wait for the master, or None. The wait is not reported
    if `no_host.is_error`, because the shortage explains it.
    """
    found = [no_host] if no_host else []
    if since is None or (no_host and no_host.is_error):
        return found
    if tournament.state == TournamentState.RUNNING:
        stall = tournaments.progress_stall(tournament, since)
    else:
        stall = tournaments.start_stall(tournament, since)
    return [*found, stall] if stall else found


def _master_task_stalls(due: Iterable[MasterTask]) -> list[Stall]:
    return [
        Stall(
            f"The master process is running, but has made no progress on {task.name} for "
            f"{elapsed(task.since)}.",
            advice=ASK_TO_RESTART_MASTER,
            hint=RESTART_MASTER,
        )
        for task in due
        if age(task.since) > task.timeout
    ]


def _no_master(master: MasterStatus, waiting: list[str]) -> Stall:
    stall = outages.missing_heartbeat(master)
    return replace(stall, sentence=f"{stall.sentence} This is holding up: {', '.join(waiting)}.")
