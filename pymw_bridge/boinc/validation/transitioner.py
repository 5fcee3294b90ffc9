"""The life of a workunit: what BOINC's transitioner decides, as a pure function.

Rules are those of BOINC's transitioner. Ours besides: a result is looked at as soon as it comes
(one may be enough); what only a trusted host can settle is asked of trusted hosts, and of the
server where a late result contests the canonical one; a missed deadline doubles the next one; the
last results that are allowed may end before there are too many.

No workunit waits for nothing: it has ended, or the validator is to look at it, or results of it are
unsent or under way.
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
from pymw_bridge.boinc.validation.trust import Mark

__all__ = [
    "LONGEST_DELAY",
    "NEVER",
    "Transition",
    "assimilated",
    "called_for",
    "cancelled",
    "difference",
    "has_ended",
    "is_called",
    "is_unchecked",
    "is_viable",
    "transition",
]

NEVER = float(2**53)
"""The transition time of a workunit that only a message can move."""
LONGEST_DELAY = 7 * 86_400.0
"""Missed deadlines double the delay bound up to this."""

_SHORTEST_LOOK = 60.0


@dataclass(frozen=True, slots=True)
class Transition:
    """What is to be written, all at once.

    `changed` are results as they shall be, to be written only where the store still has
    `was[id]`; `new` results have no id yet. `distrusted` are hosts and why.
    """

    workunit: Workunit
    changed: tuple[Result, ...] = ()
    was: Mapping[int, tuple[int, int]] = field(default_factory=dict)
    new: tuple[Result, ...] = ()
    marks: tuple[Mark, ...] = ()
    distrusted: tuple[tuple[int, str], ...] = ()


def has_ended(workunit: Workunit) -> bool:
    """Whether a workunit has a canonical result, or will never have one."""
    return bool(workunit.canonical or workunit.error_mask)


def is_viable(result: Result) -> bool:
    """Whether a result succeeded and was not found wrong."""
    return (
        result.server_state == ServerState.OVER
        and result.outcome == Outcome.SUCCESS
        and result.validate_state != ValidateState.INVALID
    )


def is_unchecked(result: Result) -> bool:
    """Whether a result succeeded and the validator has not looked at it."""
    return is_viable(result) and result.validate_state == ValidateState.INIT


def cancelled(workunit: Workunit, *, now: float) -> Workunit:
    """The workunit as somebody who wants it no more writes it; one that has ended stays."""
    if has_ended(workunit):
        return workunit
    return replace(workunit, error_mask=ErrorMask.CANCELLED, transition_time=now)


def assimilated(workunit: Workunit, *, now: float) -> Workunit:
    """The workunit as its assimilator writes it when it has taken the outcome."""
    return replace(workunit, assimilate_state=AssimilateState.DONE, transition_time=now)


def is_called(results: Sequence[Result]) -> bool:
    """Whether the server, or a trusted host, has a result to compute."""
    return any(result.for_trusted and _is_pending(result) for result in results)


def called_for(workunit: Workunit, results: Sequence[Result], *, now: float) -> tuple[Result, ...]:
    """The new result for the server, or a trusted host, when others do not get a workunit done;
    none if one is on its way."""
    if has_ended(workunit) or is_called(results) or any(map(is_unchecked, results)):
        return ()
    return _new_results(workunit, results, 1, True, now)


def transition(
    workunit: Workunit, results: Sequence[Result], *, now: float, settings: ProjectSettings
) -> Transition:
    """What follows for a workunit from the states of all its results. Changes no argument."""
    before, workunit = results, replace(workunit)
    results = [replace(result) for result in results]
    marks = _expire(workunit, results, now)
    new: tuple[Result, ...] = ()
    if not has_ended(workunit):
        new = _go_on(workunit, results, now)
    elif _is_contested(workunit, results):
        new = _call_the_server(workunit, results, now)
    if has_ended(workunit):
        _wind_up(workunit, results, now, settings)
    workunit.need_validate = any(map(is_unchecked, results))
    workunit.transition_time = _next_look(workunit, results, now, settings)
    return difference(workunit, before, results, new=new, marks=marks)


def difference(
    workunit: Workunit,
    before: Sequence[Result],
    after: Sequence[Result],
    *,
    new: tuple[Result, ...] = (),
    marks: tuple[Mark, ...] = (),
    distrusted: tuple[tuple[int, str], ...] = (),
) -> Transition:
    """The transition that leads from these results (in order) to those."""
    pairs = [(old, result) for old, result in zip(before, after, strict=True) if old != result]
    was = {old.id: (int(old.server_state), int(old.outcome)) for old, _ in pairs}
    changed = tuple(result for _, result in pairs)
    return Transition(workunit, changed, was, new, marks, distrusted)


def _expire(workunit: Workunit, results: list[Result], now: float) -> tuple[Mark, ...]:
    """End what missed its deadline; hosts are not blamed once nobody needs it any more."""
    missed = [r for r in results if _is_in_progress(r) and r.deadline <= now]
    for result in missed:
        result.server_state, result.outcome = ServerState.OVER, Outcome.NO_REPLY
    if not missed or has_ended(workunit):
        return ()
    longest = max(LONGEST_DELAY, workunit.delay_bound)
    workunit.delay_bound = min(2 * workunit.delay_bound, longest)
    return tuple(Mark(result.host, missed=1) for result in missed)


def _go_on(workunit: Workunit, results: list[Result], now: float) -> tuple[Result, ...]:
    """The results that are missing, or the reason why there is no point in any."""
    trusted = _waits_for_trusted(workunit, results)
    needed = _needed(workunit, results, trusted)
    allowed = workunit.max_total_results - len(results)
    if not any(map(is_unchecked, results)):  # one that is to be looked at may be the end
        workunit.error_mask = _errors(workunit, results)
        if needed > 0 >= allowed and not any(map(_is_pending, results)):
            workunit.error_mask |= ErrorMask.TOO_MANY_TOTAL
    if workunit.error_mask:
        return ()
    return _new_results(workunit, results, max(min(needed, allowed), 0), trusted, now)


def _is_contested(workunit: Workunit, results: Sequence[Result]) -> bool:
    """Whether the server must have the last word on a canonical result."""
    undecided = any(_is_inconclusive(result) for result in results)
    return bool(workunit.canonical and workunit.needs_trusted and undecided)


def _call_the_server(workunit: Workunit, results: list[Result], now: float) -> tuple[Result, ...]:
    waits = is_called(results) or any(map(is_unchecked, results))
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
    if trusted and is_called(pending):
        return 0  # its word will decide
    needed = workunit.target_nresults - len(pending) - sum(map(is_viable, results))
    if not pending and not any(map(is_unchecked, results)):
        needed = max(needed, 1)
    return max(min(needed, 1) if trusted else needed, 0)


def _waits_for_trusted(workunit: Workunit, results: list[Result]) -> bool:
    """Whether the validator has looked and must have a trusted host's word."""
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


def _wind_up(
    workunit: Workunit, results: list[Result], now: float, settings: ProjectSettings
) -> None:
    """What an end means for everything that is left over."""
    contested = _is_contested(workunit, results)
    for result in results:
        called = contested and result.for_trusted
        if result.server_state in (ServerState.INACTIVE, ServerState.UNSENT) and not called:
            result.server_state, result.outcome = ServerState.OVER, Outcome.DIDNT_NEED
    if workunit.assimilate_state == AssimilateState.INIT:
        workunit.assimilate_state = AssimilateState.READY
    if workunit.error_mask:
        _leave_unchecked(results, ValidateState.NO_CHECK)
    elif workunit.file_delete_state != FileDeleteState.INIT:
        _leave_unchecked(results, ValidateState.TOO_LATE)
    if _deletion_time(workunit, results, settings) <= now:
        _let_files_go(workunit, results)


def _leave_unchecked(results: list[Result], verdict: ValidateState) -> None:
    undecided = (ValidateState.INIT, ValidateState.INCONCLUSIVE)
    for result in results:
        if is_viable(result) and result.validate_state in undecided:
            result.validate_state = verdict
            result.file_delete_state = FileDeleteState.INIT  # it may have come after a deletion


def _deletion_time(workunit: Workunit, results: list[Result], settings: ProjectSettings) -> float:
    """When the files of an ended workunit may go; `NEVER` while something still needs them."""
    needed = any(_is_pending(result) or is_unchecked(result) for result in results)
    if needed or workunit.assimilate_state != AssimilateState.DONE:
        return NEVER
    if all(result.file_delete_state != FileDeleteState.INIT for result in results) and (
        workunit.file_delete_state != FileDeleteState.INIT
    ):
        return NEVER
    latest = max((result.received for result in results), default=0.0)
    return max(latest, workunit.created) + settings.delete_delay


def _let_files_go(workunit: Workunit, results: list[Result]) -> None:
    workunit.file_delete_state = FileDeleteState.READY
    for result in results:
        if result.file_delete_state == FileDeleteState.INIT:
            result.file_delete_state = FileDeleteState.READY


def _next_look(
    workunit: Workunit, results: list[Result], now: float, settings: ProjectSettings
) -> float:
    """When time alone changes something; for what is under way at the latest by a safety net."""
    times = [result.deadline for result in results if _is_in_progress(result)]
    if has_ended(workunit):
        times.append(_deletion_time(workunit, results, settings))
    else:
        times.append(now + max(1.5 * workunit.delay_bound, _SHORTEST_LOOK))
    return min(times)


def _is_inconclusive(result: Result) -> bool:
    return is_viable(result) and result.validate_state == ValidateState.INCONCLUSIVE


def _is_pending(result: Result) -> bool:
    return result.server_state != ServerState.OVER


def _is_in_progress(result: Result) -> bool:
    return result.server_state == ServerState.IN_PROGRESS


def _is_error(result: Result) -> bool:
    if result.outcome == Outcome.CLIENT_ERROR:
        return not (result.given_up or result.exceeded_swap_limit)
    return result.outcome == Outcome.VALIDATE_ERROR
