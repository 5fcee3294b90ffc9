"""What a client says about results: ended, under way, unheard of; and what it is told to drop.

Decisions about rows; nothing here asks the store. Source of the rules: BOINC's scheduler protocol.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto

from pymw_bridge.boinc.protocol.request import (
    InProgress,
    ReportedFile,
    ReportedResult,
    SchedulerRequest,
)
from pymw_bridge.boinc.rows import Assignment, Result, Workunit
from pymw_bridge.boinc.states import (
    ClientState,
    ErrorMask,
    Outcome,
    ServerState,
    ValidateState,
)

__all__ = [
    "Changes",
    "Order",
    "average",
    "detach",
    "lost",
    "may_be_reported",
    "order_for",
    "pace",
    "received",
    "still_needed",
    "under_way",
]

_MOST_STDERR = 16_000  # characters; its end says why a program died
_MOST_PROGRESS = 0.99
_LEAST_STEP = 0.01  # of progress that is worth a write
_CLEARLY_MORE = 1.01
_CAME_TOO_LATE = frozenset({Outcome.NO_REPLY, Outcome.CLIENT_DETACHED})


class Order(Enum):
    """What a client is told about a result that it still has."""

    GO_ON = auto()
    ABORT = auto()
    ABORT_IF_NOT_STARTED = auto()


@dataclass(slots=True)
class Changes:
    """Results to write, what they were before, and the host's runs and failures among them."""

    results: dict[int, Result] = field(default_factory=dict)
    was: dict[int, tuple[int, int]] = field(default_factory=dict)
    woken: set[int] = field(default_factory=set)  # workunits
    names: dict[str, int] = field(default_factory=dict)  # of the reported ones among the results
    failures: int = 0
    elapsed: list[float] = field(default_factory=list)
    expected: list[float] = field(default_factory=list)  # for each elapsed time, what was estimated

    def put(self, before: Result, after: Result, *, wake: bool = True) -> None:
        """Take up a new version of a result."""
        self.results[after.id] = after
        self.was[after.id] = (before.server_state, before.outcome)
        if wake:
            self.woken.add(after.workunit)

    def report(self, before: Result, after: Result, *, estimate: float) -> None:
        """Take up a result that its client reported, of a workunit with this estimate."""
        self.put(before, after)
        self.names[after.name] = after.id
        if after.outcome is Outcome.SUCCESS:
            self.elapsed.append(after.elapsed)
            self.expected.append(estimate)
        elif not after.given_up:
            self.failures += 1


def may_be_reported(result: Result) -> bool:
    """Whether a report can still change a result: it is under way, or was given up too early."""
    late = result.server_state is ServerState.OVER and result.outcome in _CAME_TOO_LATE
    return late or result.server_state is ServerState.IN_PROGRESS


def received(
    result: Result,
    report: ReportedResult,
    output: ReportedFile | None,
    *,
    host: int,
    ncpus: int,
    now: float,
) -> Result | None:
    """The result as this report leaves it; None if the report changes nothing.

    `output`: the file that lies here as the client says. What is over stays as it is, except that
    a success after the deadline (or after a detach) turns into what it is.
    """
    late = result.server_state is ServerState.OVER
    succeeded = report.success and output is not None
    if result.host != host or not may_be_reported(result):
        return None
    if late and not succeeded:
        return None
    elapsed = min(report.elapsed, max(0.0, now - result.sent))
    return replace(
        result,
        server_state=ServerState.OVER,
        outcome=Outcome.SUCCESS if succeeded else Outcome.CLIENT_ERROR,
        client_state=report.state,
        validate_state=ValidateState.INIT if succeeded else ValidateState.INVALID,
        received=now,
        progress=1.0 if succeeded else result.progress,
        exit_status=report.exit_status,
        elapsed=elapsed,
        cpu_time=min(report.cpu_time, elapsed * ncpus),
        stderr=report.stderr[-_MOST_STDERR:],
        output_md5=output.md5 if output else "",
        output_nbytes=output.nbytes if output else 0,
        problem=""
        if succeeded or not report.success
        else "the output file is missing or does not match the host's report",
    )


def detach(result: Result, *, now: float) -> Result:
    """The result after its client has forgotten it."""
    return replace(
        result, server_state=ServerState.OVER, outcome=Outcome.CLIENT_DETACHED, received=now
    )


def under_way(assignment: Assignment, news: InProgress, *, host: int, now: float) -> Result | None:
    """The result with its progress, measured by what its client says remains; None if unchanged."""
    result, estimate = assignment.result, assignment.workunit.seconds_estimate
    if result.host != host or result.server_state is not ServerState.IN_PROGRESS:
        return None
    progress = min(_MOST_PROGRESS, _share_done(news.time_remaining, estimate, now - result.sent))
    if progress < result.progress + _LEAST_STEP:
        return None
    return replace(result, progress=progress, client_state=ClientState.FILES_DOWNLOADED)


def _share_done(remaining: float, estimate: float, since_sent: float) -> float:
    """How much of a job is done, from 0 to 1.

    A client takes our estimate for what remains until the job has begun; later it knows better. It
    says nothing of when the job began: some of the time since it was sent may have been waiting.
    """
    share = since_sent / max(since_sent + remaining, 1.0)
    if remaining > estimate * _CLEARLY_MORE:
        return share
    return max(0.0, min(share, 1 - remaining / max(estimate, 1.0)))


def order_for(assignment: Assignment | None, *, host: int, now: float) -> Order:
    """Return the command, if any, for a result that a client holds but has not reported.

    An overdue result is aborted even if it has started. A task that the client has stopped and
    will never resume would otherwise block the host permanently.
    """
    if assignment is None or assignment.result.host != host:
        return Order.ABORT
    result, workunit = assignment.result, assignment.workunit
    if workunit.error_mask & ErrorMask.CANCELLED:
        return Order.ABORT
    if result.outcome is Outcome.NO_REPLY or now >= result.deadline:
        return Order.ABORT
    if result.server_state is ServerState.IN_PROGRESS and still_needed(workunit):
        return Order.GO_ON
    return Order.ABORT_IF_NOT_STARTED


def still_needed(workunit: Workunit) -> bool:
    """Whether one more result could still make a difference."""
    return not workunit.canonical and not workunit.error_mask


def lost(assigned: Iterable[Assignment], request: SchedulerRequest) -> list[Assignment]:
    """What the host should be computing and its client has never heard of."""
    known = {report.name for report in request.results}
    known.update(request.other_results, (job.name for job in request.in_progress))
    return [each for each in assigned if each.result.name not in known]


def pace(changes: Changes, *, known: bool) -> float | None:
    """How long the reported successes say that a workunit takes their host; None of nothing.

    The first one compiles its runtime image, which the next ones find compiled. So while the host
    is not `known`, what took longer than estimated adds a tenth, as it does to its average later.
    """
    elapsed, expected = average(changes.elapsed), average(changes.expected)
    if known or elapsed is None or not expected:
        return elapsed
    return min(elapsed, expected + (elapsed - expected) / 10)


def average(values: Sequence[float]) -> float | None:
    """Their mean; None of nothing."""
    return sum(values) / len(values) if values else None
