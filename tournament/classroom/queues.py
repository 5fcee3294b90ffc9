"""The length, waiting time and last progress of every queue on the site.

The metrics report these numbers, and `web.stalls` compares the times with its timeouts.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from django.db.models import Count, Max, Min, Q
from django.utils import timezone

from tournament.classroom.disputes.models import Contest
from tournament.classroom.practice.models import Practice, PracticeState
from tournament.classroom.practice.selectors import running_tournaments
from tournament.core.background import work, work_queue
from tournament.core.background.backlog import Backlog, unfinished
from tournament.core.background.mail import Mail
from tournament.core.background.work import WorkState
from tournament.core.times import latest
from tournament.domain.agents.models import Check, Trial
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.models import AuditEvent, Job, QueueSweep
from tournament.domain.tournaments.states import OPEN_JOB_STATES, JobState, TournamentState
from tournament.domain.tournaments.time_estimates import longest_match
from tournament.pipeline.submissions.trials import KIND as TRIALS
from tournament.pipeline.submissions.trials import startable_trials
from tournament.volunteers.models import Result, Workunit
from tournament.volunteers.states import Outcome, ServerState, ValidateState

QUEUEING_ACTIONS = (
    Action.RESUME,
    Action.REQUEUE,
    Action.REINSTATE,
    Action.LATE_ENTRY,
    Action.REASSIGNED,
)
_STOPPING_ACTIONS = (Action.FINISH, Action.PAUSE, Action.CANCEL, Action.AUTO_PAUSED)


@dataclass(eq=False)
class Queue:
    """The number of a queue's items in each state.

    `waiting` items could start now, and the oldest of them has been able to since `since`.
    `deferred` items are held back on purpose, such as the jobs of a paused tournament.

    A queue that can stall also has `idle_since()`: the time since which it has had work but made no
    progress, or None if it has no work. That is a method because it reads finished work.
    """

    name: str
    waiting: int = 0
    deferred: int = 0
    running: int = 0
    failed: int = 0
    since: datetime | None = None


class BackgroundQueue(Queue):
    """One kind of background task. A running task that has lost its worker counts as waiting.

    `empty_at` is the last time that the queue was seen with no waiting task.
    """

    def __init__(self, kind: work_queue.Kind, backlog: Backlog, empty_at: datetime | None) -> None:
        self.kind = kind
        queued = kind.model._default_manager.filter(state=WorkState.QUEUED)
        due = kind.due(queued).aggregate(size=Count("pk"), oldest=Min("created_at"))
        abandoned = [row.created_at for row in work.abandoned_rows(kind.model)]
        oldest = min(filter(None, [due["oldest"], *abandoned]), default=None)
        super().__init__(
            kind.name,
            waiting=due["size"] + len(abandoned),
            # A task can change its state between the queries.
            deferred=max(0, backlog.waiting - due["size"]),
            running=max(0, backlog.running - len(abandoned)),
            failed=backlog.failed,
            since=latest(oldest, empty_at) if oldest else None,
        )

    def __str__(self) -> str:
        return f"{self.kind.label}: {self.waiting}"

    def idle_since(self) -> datetime | None:
        if self.since is None:
            return None
        # An email that the mail server defers does not finish, so an attempt counts as progress.
        progress = "started_at" if issubclass(self.kind.model, Mail) else "finished_at"
        rows = self.kind.model._default_manager
        return latest(self.since, rows.aggregate(last=Max(progress))["last"])


def trials_idle_since(course: Course) -> datetime | None:
    """Return the time since which the course's waiting trials have made no progress, or None.

    Any course's trials or checks count as progress, because they share the master's cores.
    """
    unfinished = Trial.objects.filter(state__in=(WorkState.QUEUED, WorkState.RUNNING))
    own = startable_trials(unfinished).filter(agent__team__course=course)
    oldest = own.aggregate(oldest=Min("created_at"))["oldest"]
    if oldest is None or work.is_backing_off(Trial):
        return None
    kinds = (kind for kind in work_queue.kinds() if kind.model in (Trial, Check))
    empty_at = QueueSweep.objects.filter(kind=TRIALS).values_list("empty_at", flat=True).first()
    return latest(oldest, empty_at, *map(_last_activity, kinds))


class PracticeQueue(Queue):
    """The practice requests of one course or of all. They are deferred while any tournament runs.

    All courses share the queue, so progress for one course counts for the others.
    """

    def __init__(self, course: Course | None = None) -> None:
        super().__init__("practice")
        requests = Practice.objects.filter(state=PracticeState.WAITING)
        self._requests = requests.filter(team__course=course) if course else requests
        found = self._requests.aggregate(number=Count("pk"), oldest=Min("created_at"))
        if not found["number"] or running_tournaments().exists():
            self.deferred = found["number"]
            return
        stops = AuditEvent.objects.filter(action__in=_STOPPING_ACTIONS).order_by("-pk")
        self.waiting = found["number"]
        self.since = latest(found["oldest"], stops.values_list("at", flat=True).first())

    def idle_since(self) -> datetime | None:
        if self.since is None:
            return None
        return latest(self.since, Practice.objects.aggregate(last=Max("progressed_at"))["last"])

    def longest_item(self) -> timedelta:
        """Return the longest time that one match of a queued practice request may take."""
        conditions = self._requests.values_list("conditions", flat=True)
        times = (longest_match(one["length"], one["limits"]) for one in conditions)
        return max(times, default=timedelta())


class DisputeQueue(Queue):
    """The re-runs of disputed matches, of one course or of all.

    All courses share the queue, which plays one re-run at a time. A re-run also waits for the
    tournament jobs that started before it. Progress on any of this work therefore counts.
    """

    def __init__(self, course: Course | None = None) -> None:
        states = (WorkState.QUEUED, WorkState.RUNNING)
        self._unfinished = Contest.objects.filter(state__in=states)
        reruns = Contest.objects.filter(state__in=(*states, WorkState.FAILED))
        queued = Q(state=WorkState.QUEUED)
        found = (reruns.filter(job__tournament__course=course) if course else reruns).aggregate(
            waiting=Count("pk", filter=queued),
            running=Count("pk", filter=Q(state=WorkState.RUNNING)),
            failed=Count("pk", filter=Q(state=WorkState.FAILED, is_open=True)),
            since=Min("created_at", filter=queued),
            oldest=Min("created_at", filter=Q(state__in=states)),
        )
        self._oldest: datetime | None = found.pop("oldest")
        super().__init__("disputes", **found)

    def idle_since(self) -> datetime | None:
        if self._oldest is None:
            return None
        since = latest(self._oldest, Contest.objects.aggregate(last=Max("finished_at"))["last"])
        started = self._unfinished.aggregate(last=Max("started_at"))["last"]
        return queue_progress(started, since)[1] if started else since

    def longest_item(self) -> timedelta:
        """Return the longest original playing time of any job that is waiting for its re-run."""
        longest = self._unfinished.aggregate(longest=Max("job__seconds"))["longest"]
        return timedelta(seconds=longest or 0.0)


def all_queues() -> list[Queue]:
    used = {queue.name: queue for queue in background_queues(unfinished())}
    background = [used.get(kind.name, Queue(kind.name)) for kind in work_queue.kinds()]
    return [*background, _jobs(), PracticeQueue(), DisputeQueue(), _volunteers(), _validation()]


def background_queues(backlogs: list[Backlog]) -> list[BackgroundQueue]:
    """Return a queue for each kind of background task that has an item in `backlogs`."""
    empty_at = dict(QueueSweep.objects.values_list("kind", "empty_at"))
    by_kind = {backlog.kind: backlog for backlog in backlogs}
    return [
        BackgroundQueue(kind, by_kind[kind.name], empty_at.get(kind.name))
        for kind in work_queue.kinds()
        if kind.name in by_kind
    ]


def last_worker_activity() -> datetime | None:
    return max(filter(None, map(_last_activity, work_queue.worker_kinds())), default=None)


def _last_activity(kind: work_queue.Kind) -> datetime | None:
    """Return the time of the last activity for one kind of task, which is now if one is running.

    A task older than `work.LEASE` does not count as running, unless its kind is long-running. That
    duration exceeds Celery's time limit, so the task cannot still occupy a worker.
    """
    rows = kind.model._default_manager
    running = rows.filter(state=WorkState.RUNNING).only("state", "owner", "lease_until")
    if kind.runner and not kind.is_long_running:
        running = running.filter(started_at__gt=timezone.now() - work.LEASE)
    if not all(map(work.is_abandoned, running)):
        return timezone.now()
    times = rows.aggregate(started=Max("started_at"), finished=Max("finished_at"))
    return max(filter(None, times.values()), default=None)


def queue_progress(claimed: datetime | None, since: datetime) -> tuple[datetime, datetime]:
    """Return `(time at which a job last finished, time at which a job last made progress)`.

    Neither time is earlier than `since`. `claimed` is the start time of the work that the caller is
    checking for a stall. Jobs that started later are ignored, because they are behind that work in
    the queue. If `claimed` is None, all jobs count.
    """
    ahead = Job.objects.filter(started_at__lte=claimed) if claimed else Job.objects.all()
    done = ahead.filter(state=JobState.DONE, finished_at__gt=since)
    finished = latest(since, done.aggregate(last=Max("finished_at"))["last"])
    running = ahead.filter(state=JobState.RUNNING)
    return finished, latest(finished, running.aggregate(last=Max("progressed_at"))["last"])


def _jobs() -> Queue:
    """Return the queue of jobs. A requeued job's waiting time starts when it was requeued."""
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
