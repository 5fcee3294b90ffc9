"""BOINC's transitioner, which advances the state of a workunit, as a pure function.

The rules are BOINC's, with these additions:

- A result is validated as soon as it arrives, because one result may be enough.
- A decision that needs a trusted host creates a result for trusted hosts only.
- If a late result contradicts the canonical result, the server computes the workunit.
- A missed deadline doubles the time allowed for the next result.
- A workunit that has reached its result limit fails only after its last results have ended.

A workunit never gets stuck. At any time it has ended, awaits validation, or has results that are
unsent or in progress.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import (
    AssimilateState,
    ErrorMask,
    FileDeleteState,
    Outcome,
    ServerState,
    ValidateState,
)
from pymw_bridge.boinc.validation.trust import HostUpdate

__all__ = [
    "MAX_DELAY_BOUND",
    "NEVER",
    "Transition",
    "assimilated",
    "build_transition",
    "cancelled",
    "has_ended",
    "has_pending_trusted",
    "is_unchecked",
    "is_viable",
    "request_trusted_result",
    "transition",
]

NEVER = float(2**53)
"""The transition time of a workunit that has no timed event pending and must be woken
explicitly.
"""
MAX_DELAY_BOUND = 7 * 86_400.0
"""Missed deadlines double a workunit's `delay_bound` up to this number of seconds."""

_MIN_CHECK_INTERVAL = 60.0


@dataclass(frozen=True, slots=True)
class Transition:
    """The changes to one workunit, its results and their hosts, which must be saved atomically.

    - `changed` contains updated results. Each may be saved only if its stored state still equals
      `was[id]`.
    - `new` contains results that have no ID yet.
    - `distrusted` contains (host ID, reason) pairs.
    """

    workunit: Workunit
    changed: tuple[Result, ...] = ()
    was: Mapping[int, tuple[int, int]] = field(default_factory=dict)
    new: tuple[Result, ...] = ()
    host_updates: tuple[HostUpdate, ...] = ()
    distrusted: tuple[tuple[int, str], ...] = ()


def has_ended(workunit: Workunit) -> bool:
    return bool(workunit.canonical or workunit.error_mask)


def is_viable(result: Result) -> bool:
    return (
        result.server_state == ServerState.OVER
        and result.outcome == Outcome.SUCCESS
        and result.validate_state != ValidateState.INVALID
    )


def is_unchecked(result: Result) -> bool:
    return is_viable(result) and result.validate_state == ValidateState.INIT


def cancelled(workunit: Workunit, *, now: float) -> Workunit:
    """Return a cancelled copy of the workunit, or the workunit itself if it has ended."""
    if has_ended(workunit):
        return workunit
    return replace(workunit, error_mask=ErrorMask.CANCELLED, transition_time=now)


def assimilated(workunit: Workunit, *, now: float) -> Workunit:
    """Return a copy whose outcome is marked as collected, with its next transition due `now`."""
    return replace(workunit, assimilate_state=AssimilateState.DONE, transition_time=now)


def has_pending_trusted(results: Sequence[Result]) -> bool:
    """Return True if a pending result is reserved for trusted hosts, which include the server."""
    return any(result.for_trusted and _is_pending(result) for result in results)


def request_trusted_result(
    workunit: Workunit, results: Sequence[Result], *, now: float
) -> tuple[Result, ...]:
    """Return a tuple with a new result for a trusted host, to complete a stalled workunit.

    The tuple is empty if the workunit has ended, already has such a result pending, or has a result
    that awaits validation.
    """
    if has_ended(workunit) or has_pending_trusted(results) or any(map(is_unchecked, results)):
        return ()
    return _new_results(workunit, results, 1, True, now)


def transition(
    workunit: Workunit, results: Sequence[Result], *, now: float, settings: ProjectSettings
) -> Transition:
    """Compute a workunit's next state from its results, without modifying the arguments."""
    before, workunit = results, replace(workunit)
    results = [replace(result) for result in results]
    host_updates = _expire(workunit, results, now)
    new: tuple[Result, ...] = ()
    if not has_ended(workunit):
        new = _advance(workunit, results, now)
    elif _is_contested(workunit, results):
        new = _request_server_result(workunit, results, now)
    if has_ended(workunit):
        _finalise(workunit, results, now, settings)
    workunit.need_validate = any(map(is_unchecked, results))
    workunit.transition_time = _next_transition_time(workunit, results, now, settings)
    return build_transition(workunit, before, results, new=new, host_updates=host_updates)


def build_transition(
    workunit: Workunit,
    before: Sequence[Result],
    after: Sequence[Result],
    *,
    new: tuple[Result, ...] = (),
    host_updates: tuple[HostUpdate, ...] = (),
    distrusted: tuple[tuple[int, str], ...] = (),
) -> Transition:
    """Build the `Transition` from `before` to `after`, which must be in the same order."""
    pairs = [(old, result) for old, result in zip(before, after, strict=True) if old != result]
    was = {old.id: (int(old.server_state), int(old.outcome)) for old, _ in pairs}
    changed = tuple(result for _, result in pairs)
    return Transition(workunit, changed, was, new, host_updates, distrusted)


def _expire(workunit: Workunit, results: list[Result], now: float) -> tuple[HostUpdate, ...]:
    """End overdue results. Their hosts are penalised only if the workunit is unfinished."""
    missed = [r for r in results if _is_in_progress(r) and r.deadline <= now]
    for result in missed:
        result.server_state, result.outcome = ServerState.OVER, Outcome.NO_REPLY
    if not missed or has_ended(workunit):
        return ()
    longest = max(MAX_DELAY_BOUND, workunit.delay_bound)
    workunit.delay_bound = min(2 * workunit.delay_bound, longest)
    return tuple(HostUpdate(result.host, missed=1) for result in missed)


def _advance(workunit: Workunit, results: list[Result], now: float) -> tuple[Result, ...]:
    """Return the new results that an unfinished workunit needs.

    If the workunit cannot succeed, record the reasons in `workunit.error_mask` and return no
    results.
    """
    trusted = _waits_for_trusted(workunit, results)
    needed = _needed(workunit, results, trusted)
    allowed = workunit.max_total_results - len(results)
    if not any(map(is_unchecked, results)):  # an unchecked result may still complete the workunit
        workunit.error_mask = _errors(workunit, results)
        if needed > 0 >= allowed and not any(map(_is_pending, results)):
            workunit.error_mask |= ErrorMask.TOO_MANY_TOTAL
    if workunit.error_mask:
        return ()
    return _new_results(workunit, results, max(min(needed, allowed), 0), trusted, now)


def _is_contested(workunit: Workunit, results: Sequence[Result]) -> bool:
    """Return True if the canonical result is disputed, so the server must compute the workunit."""
    undecided = any(_is_inconclusive(result) for result in results)
    return bool(workunit.canonical and workunit.needs_trusted and undecided)


def _request_server_result(
    workunit: Workunit, results: list[Result], now: float
) -> tuple[Result, ...]:
    waits = has_pending_trusted(results) or any(map(is_unchecked, results))
    if waits or len(results) >= workunit.max_total_results:
        return ()
    return _new_results(workunit, results, 1, True, now)


def _errors(workunit: Workunit, results: list[Result]) -> ErrorMask:
    mask = ErrorMask.NONE
    if sum(map(_is_error, results)) > workunit.max_error_results:
        mask |= ErrorMask.TOO_MANY_ERRORS
    if any(result.outcome == Outcome.COULDNT_SEND for result in results):
        mask |= ErrorMask.COULDNT_SEND
    return mask


def _needed(workunit: Workunit, results: list[Result], trusted: bool) -> int:
    pending = list(filter(_is_pending, results))
    if trusted and has_pending_trusted(pending):
        return 0  # the pending trusted result will decide
    needed = workunit.target_nresults - len(pending) - sum(map(is_viable, results))
    if not pending and not any(map(is_unchecked, results)):
        needed = max(needed, 1)
    return max(min(needed, 1) if trusted else needed, 0)


def _waits_for_trusted(workunit: Workunit, results: list[Result]) -> bool:
    """Return True if validation was inconclusive and a trusted host's result is needed."""
    return workunit.needs_trusted and any(map(_is_inconclusive, results))


def _new_results(
    workunit: Workunit, results: Sequence[Result], count: int, for_trusted: bool, now: float
) -> tuple[Result, ...]:
    numbers = (int(result.name.rpartition("_")[2]) for result in results)
    first = max(numbers, default=-1) + 1
    return tuple(
        Result(
            id=0,
            name=f"{workunit.name}_{number}",
            workunit=workunit.id,
            created=now,
            priority=workunit.priority,
            reach=workunit.reach,
            for_trusted=for_trusted,
        )
        for number in range(first, first + count)
    )


def _finalise(
    workunit: Workunit, results: list[Result], now: float, settings: ProjectSettings
) -> None:
    """End a finished workunit's unneeded results, and schedule assimilation and file deletion."""
    contested = _is_contested(workunit, results)
    for result in results:
        for_server = contested and result.for_trusted
        if result.server_state in (ServerState.INACTIVE, ServerState.UNSENT) and not for_server:
            result.server_state, result.outcome = ServerState.OVER, Outcome.DIDNT_NEED
    if workunit.assimilate_state == AssimilateState.INIT:
        workunit.assimilate_state = AssimilateState.READY
    if workunit.error_mask:
        _leave_unchecked(results, ValidateState.NO_CHECK)
    elif workunit.file_delete_state != FileDeleteState.INIT:
        _leave_unchecked(results, ValidateState.TOO_LATE)
    if _deletion_time(workunit, results, settings) <= now:
        _schedule_deletion(workunit, results)


def _leave_unchecked(results: list[Result], verdict: ValidateState) -> None:
    undecided = (ValidateState.INIT, ValidateState.INCONCLUSIVE)
    for result in results:
        if is_viable(result) and result.validate_state in undecided:
            result.validate_state = verdict
            # the output may have arrived after the files were deleted
            result.file_delete_state = FileDeleteState.INIT


def _deletion_time(workunit: Workunit, results: list[Result], settings: ProjectSettings) -> float:
    """Return when a finished workunit's files may be deleted, or `NEVER` while they are needed."""
    needed = any(_is_pending(result) or is_unchecked(result) for result in results)
    if needed or workunit.assimilate_state != AssimilateState.DONE:
        return NEVER
    if all(result.file_delete_state != FileDeleteState.INIT for result in results) and (
        workunit.file_delete_state != FileDeleteState.INIT
    ):
        return NEVER
    latest = max((result.received for result in results), default=0.0)
    return max(latest, workunit.created) + settings.delete_delay


def _schedule_deletion(workunit: Workunit, results: list[Result]) -> None:
    workunit.file_delete_state = FileDeleteState.READY
    for result in results:
        if result.file_delete_state == FileDeleteState.INIT:
            result.file_delete_state = FileDeleteState.READY


def _next_transition_time(
    workunit: Workunit, results: list[Result], now: float, settings: ProjectSettings
) -> float:
    """Return the time of the workunit's next deadline or file deletion.

    As a safety net, an unfinished workunit is always checked again after a limited time.
    """
    times = [result.deadline for result in results if _is_in_progress(result)]
    if has_ended(workunit):
        times.append(_deletion_time(workunit, results, settings))
    else:
        times.append(now + max(1.5 * workunit.delay_bound, _MIN_CHECK_INTERVAL))
    return min(times)


def _is_inconclusive(result: Result) -> bool:
    return is_viable(result) and result.validate_state == ValidateState.INCONCLUSIVE


def _is_pending(result: Result) -> bool:
    return result.server_state != ServerState.OVER


def _is_in_progress(result: Result) -> bool:
    return result.server_state == ServerState.IN_PROGRESS


def _is_error(result: Result) -> bool:
    if result.outcome == Outcome.CLIENT_ERROR:
        return not (result.abandoned or result.exceeded_swap_limit)
    return result.outcome == Outcome.VALIDATE_ERROR
