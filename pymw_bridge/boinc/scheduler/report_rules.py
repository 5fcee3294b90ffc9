"""Rules for updating results from a client's reports, and for choosing the results to abort.

The rules follow BOINC's scheduler protocol. Nothing in this module accesses the store.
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
    "ClientCommand",
    "apply_progress",
    "apply_report",
    "average",
    "command_for",
    "detach",
    "lost_results",
    "may_be_reported",
    "mean_run_time",
    "still_needed",
]

_MAX_STDERR_LENGTH = 16_000  # characters; the tail is kept because it shows why the app died
_MAX_PROGRESS = 0.99
_MIN_PROGRESS_STEP = 0.01  # smaller progress increases are not saved
_ESTIMATE_MARGIN = 1.01
_LATE_OUTCOMES = frozenset({Outcome.NO_REPLY, Outcome.CLIENT_DETACHED})


class ClientCommand(Enum):
    CONTINUE = auto()
    ABORT = auto()
    ABORT_IF_NOT_STARTED = auto()


@dataclass(slots=True)
class Changes:
    """The updates that one scheduler request makes to results, collected for saving together.

    - `results` maps each result's ID to the updated result.
    - `was` maps each result's ID to its (server_state, outcome) before the update.
    - `failures` counts the reported failures, and `elapsed` lists the run times of the reported
      successes. Both are added to the host's track record.
    """

    results: dict[int, Result] = field(default_factory=dict)
    was: dict[int, tuple[int, int]] = field(default_factory=dict)
    # IDs of the workunits that the transitioner must process
    woken: set[int] = field(default_factory=set)
    names: dict[str, int] = field(default_factory=dict)  # name -> ID of each reported result
    failures: int = 0
    elapsed: list[float] = field(default_factory=list)
    expected: list[float] = field(default_factory=list)  # the estimate for each entry in `elapsed`

    def put(self, before: Result, after: Result, *, wake: bool = True) -> None:
        """Record an update to a result, to be saved later.

        With `wake`, the result's workunit is also made due for the transitioner, which advances
        workunit states.
        """
        self.results[after.id] = after
        self.was[after.id] = (before.server_state, before.outcome)
        if wake:
            self.woken.add(after.workunit)

    def report(self, before: Result, after: Result, *, estimate: float) -> None:
        """Record a finished result. `estimate` is its workunit's expected run time."""
        self.put(before, after)
        self.names[after.name] = after.id
        if after.outcome is Outcome.SUCCESS:
            self.elapsed.append(after.elapsed)
            self.expected.append(estimate)
        elif not after.abandoned:
            self.failures += 1


def may_be_reported(result: Result) -> bool:
    """Return True if a client's report can still change the result.

    A report can change a result that is in progress. It can also change a result that the server
    gave up on, because the deadline passed or the client seemed to have left the project.
    """
    late = result.server_state is ServerState.OVER and result.outcome in _LATE_OUTCOMES
    return late or result.server_state is ServerState.IN_PROGRESS


def apply_report(
    result: Result,
    report: ReportedResult,
    output: ReportedFile | None,
    *,
    host: int,
    ncpus: int,
    now: float,
) -> Result | None:
    """Return a copy of the result updated from the client's report, or None if nothing changes.

    `output` describes the output file named in the report. It is None if no matching file was
    uploaded.

    A result that is already over normally stays unchanged. However, a late success is accepted if
    the result ended because its deadline passed or its client seemed to have left the project.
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
        stderr=report.stderr[-_MAX_STDERR_LENGTH:],
        output_md5=output.md5 if output else "",
        output_nbytes=output.nbytes if output else 0,
        problem=""
        if succeeded or not report.success
        else "the output file is missing or does not match the host's report",
    )


def detach(result: Result, *, now: float) -> Result:
    """Return a copy of the result that is marked as over because its client has detached."""
    return replace(
        result, server_state=ServerState.OVER, outcome=Outcome.CLIENT_DETACHED, received=now
    )


def apply_progress(
    assignment: Assignment, job: InProgress, *, host: int, now: float
) -> Result | None:
    """Return a copy of the result with the estimated progress, or None if it is unchanged."""
    result, estimate = assignment.result, assignment.workunit.seconds_estimate
    if result.host != host or result.server_state is not ServerState.IN_PROGRESS:
        return None
    progress = min(_MAX_PROGRESS, _fraction_done(job.time_remaining, estimate, now - result.sent))
    if progress < result.progress + _MIN_PROGRESS_STEP:
        return None
    return replace(result, progress=progress, client_state=ClientState.FILES_DOWNLOADED)


def _fraction_done(remaining: float, estimate: float, since_sent: float) -> float:
    """Estimate the completed fraction of a job, from 0 to 1.

    All arguments are in seconds. `remaining` is the time left according to the client, `estimate`
    is the server's expected run time, and `since_sent` is the time since the job was sent.

    The client does not report when a job starts, so `since_sent` may include waiting time and
    overstate the progress. Until the job starts, the client reports `estimate` as the time left.
    The fraction is therefore capped at `1 - remaining / estimate`, unless the job is running slower
    than expected.
    """
    share = since_sent / max(since_sent + remaining, 1.0)
    if remaining > estimate * _ESTIMATE_MARGIN:
        return share
    return max(0.0, min(share, 1 - remaining / max(estimate, 1.0)))


def command_for(assignment: Assignment | None, *, host: int, now: float) -> ClientCommand:
    """Return the command, if any, for a result that a client holds but has not reported.

    An overdue result is aborted even if it has started. A task that the client has stopped and
    will never resume would otherwise block the host permanently.
    """
    if assignment is None or assignment.result.host != host:
        return ClientCommand.ABORT
    result, workunit = assignment.result, assignment.workunit
    if workunit.error_mask & ErrorMask.CANCELLED:
        return ClientCommand.ABORT
    if result.outcome is Outcome.NO_REPLY or now >= result.deadline:
        return ClientCommand.ABORT
    if result.server_state is ServerState.IN_PROGRESS and still_needed(workunit):
        return ClientCommand.CONTINUE
    return ClientCommand.ABORT_IF_NOT_STARTED


def still_needed(workunit: Workunit) -> bool:
    return not workunit.canonical and not workunit.error_mask


def lost_results(assigned: Iterable[Assignment], request: SchedulerRequest) -> list[Assignment]:
    """Return the assigned results that the client's request does not mention."""
    known = {report.name for report in request.results}
    known.update(request.other_results, (job.name for job in request.in_progress))
    return [each for each in assigned if each.result.name not in known]


def mean_run_time(changes: Changes, *, known: bool) -> float | None:
    """Return the mean run time of the successful results in `changes`, or None if there are none.

    `known` is True if the host already has a running average of its run times. If it has none, the
    value returned here starts that average.

    A host's first job is unusually slow, because the host must compile the WebAssembly build of
    Python. Unless `known` is True, only a tenth of any time beyond the expected run time is
    therefore counted. This matches the weight of one tenth that later results have in the average.
    """
    elapsed, expected = average(changes.elapsed), average(changes.expected)
    if known or elapsed is None or not expected:
        return elapsed
    return min(elapsed, expected + (elapsed - expected) / 10)


def average(values: Sequence[float]) -> float | None:
    return sum(values) / len(values) if values else None
