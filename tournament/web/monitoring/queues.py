"""The length and waiting time of every queue on the site. No query reads finished work."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime

from django.db.models import Count, Max, Min, Q

from tournament.classroom.disputes.models import Contest
from tournament.classroom.practice.models import Practice, PracticeState
from tournament.classroom.practice.selectors import running_tournaments
from tournament.core.background import work
from tournament.core.background.backlog import unfinished
from tournament.core.background.work import WorkState
from tournament.domain.tournaments.models import AuditEvent, Job
from tournament.domain.tournaments.states import OPEN_JOB_STATES, JobState, TournamentState
from tournament.volunteers.models import Result, Workunit
from tournament.volunteers.states import Outcome, ServerState, ValidateState
from tournament.web.stalls.background import due_queues
from tournament.web.stalls.master_work import last_tournament_stop
from tournament.web.stalls.stall import latest
from tournament.web.stalls.tournaments import QUEUEING_ACTIONS


@dataclass
class Queue:
    """The number of a queue's items in each state.

    `waiting` items could start now, and the oldest of them has been able to since `since`.
    `deferred` items are held back on purpose, such as the jobs of a paused tournament.
    """

    name: str
    waiting: int = 0
    deferred: int = 0
    running: int = 0
    failed: int = 0
    since: datetime | None = None


def all_queues() -> list[Queue]:
    """Return every queue, including the empty ones."""
    return [*_background(), _jobs(), _practice(), _disputes(), _volunteers(), _validation()]


def _background() -> Iterator[Queue]:
    backlogs = {backlog.kind: backlog for backlog in unfinished()}
    due = {queue.kind.name: queue for queue in due_queues(list(backlogs.values()))}
    for kind in work.kinds():
        queue = Queue(kind.name)
        if backlog := backlogs.get(kind.name):
            queue.deferred, queue.running = backlog.waiting, backlog.running
            queue.failed = backlog.failed
        if ready := due.get(kind.name):
            queue.waiting, queue.since = ready.size, ready.since
            # A task can change its state between the queries.
            queue.deferred = max(0, queue.deferred - (ready.size - ready.abandoned))
            queue.running = max(0, queue.running - ready.abandoned)
        yield queue


def _jobs() -> Queue:
    """Return the queue of jobs. A requeued job does not count as waiting since its creation."""
    events = AuditEvent.objects.filter(
        tournament__in=running_tournaments(), action__in=QUEUEING_ACTIONS
    )
    queued_at = dict(events.order_by().values_list("tournament").annotate(Max("at")))
    jobs = Job.objects.filter(state__in=(*OPEN_JOB_STATES, JobState.UNDECIDED)).order_by()
    groups = jobs.values_list("state", "tournament", "tournament__state")
    queue, waits = Queue("jobs"), []
    for state, pk, tournament_state, number, oldest in groups.annotate(
        Count("pk"), Min("created_at")
    ):
        if tournament_state == TournamentState.CANCELLED:
            continue
        if state == JobState.UNDECIDED:
            queue.failed += number
        elif state == JobState.RUNNING:
            queue.running += number
        elif tournament_state == TournamentState.RUNNING:
            queue.waiting += number
            waits.append(latest(oldest, queued_at.get(pk)))
        else:
            queue.deferred += number
    queue.since = min(waits, default=None)
    return queue


def _practice() -> Queue:
    requests = Practice.objects.filter(state=PracticeState.WAITING)
    found = requests.aggregate(number=Count("pk"), oldest=Min("created_at"))
    if not found["number"] or running_tournaments().exists():
        return Queue("practice", deferred=found["number"])
    since = latest(found["oldest"], last_tournament_stop())
    return Queue("practice", waiting=found["number"], since=since)


def _disputes() -> Queue:
    queued = Q(state=WorkState.QUEUED)
    reruns = Contest.objects.filter(
        state__in=(WorkState.QUEUED, WorkState.RUNNING, WorkState.FAILED)
    )
    found = reruns.aggregate(
        waiting=Count("pk", filter=queued),
        running=Count("pk", filter=Q(state=WorkState.RUNNING)),
        failed=Count("pk", filter=Q(state=WorkState.FAILED, is_open=True)),
        since=Min("created_at", filter=queued),
    )
    return Queue("disputes", **found)


def _volunteers() -> Queue:
    """Return the queue of BOINC results that wait for a host or are being computed by one."""
    unsent = Q(server_state=ServerState.UNSENT)
    results = Result.objects.filter(server_state__in=(ServerState.UNSENT, ServerState.IN_PROGRESS))
    found = results.aggregate(
        waiting=Count("pk", filter=unsent),
        running=Count("pk", filter=~unsent),
        since=Min("created", filter=unsent),
    )
    return Queue("volunteers", since=_from_timestamp(found.pop("since")), **found)


def _validation() -> Queue:
    """Return the queue of results that hosts have returned and that wait for the validator."""
    unchecked = Q(outcome=Outcome.SUCCESS, validate_state=ValidateState.INIT)
    workunits = Workunit.objects.filter(need_validate__in=[True])  # SQLite uses no index for `=`
    found = Result.objects.filter(workunit__in=workunits).aggregate(
        waiting=Count("pk", filter=unchecked), since=Min("received", filter=unchecked)
    )
    return Queue("validation", waiting=found["waiting"], since=_from_timestamp(found["since"]))


def _from_timestamp(seconds: float | None) -> datetime | None:
    return None if seconds is None else datetime.fromtimestamp(seconds, UTC)
