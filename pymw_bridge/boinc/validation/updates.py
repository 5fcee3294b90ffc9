"""What the validator writes down: findings and the decision on them, as a pure function."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import AssimilateState, ErrorMask, Outcome, ServerState, ValidateState
from pymw_bridge.boinc.validation.output_check import Finding
from pymw_bridge.boinc.validation.quorum import Decision, Electorate, Verdict, decide
from pymw_bridge.boinc.validation.transitioner import (
    Transition,
    difference,
    is_unchecked,
    is_viable,
    transition,
)
from pymw_bridge.boinc.validation.trust import Mark, valid_mark

__all__ = ["conclude"]

_REFUTED = "did not match the result from the server or a trusted host"
_OTHER_EVIDENCE = "the result does not match the accepted (canonical) result"
_COUNTS_FOR_NOTHING = "results from this host are no longer accepted"
_OPEN = frozenset({ValidateState.INIT, ValidateState.INCONCLUSIVE})


@dataclass(slots=True)
class _Notes:
    """What hosts get for their results."""

    marks: list[Mark]
    distrusted: dict[int, str]


def conclude(
    workunit: Workunit,
    results: Sequence[Result],
    findings: Mapping[int, Finding],
    electorate: Electorate,
    *,
    now: float,
    settings: ProjectSettings,
) -> Transition:
    """What follows from findings (by id of result) on results that nobody looked at before.

    The same results are never judged, credited or charged twice. Changes no argument.
    """
    before, workunit = results, replace(workunit)
    after = [replace(result) for result in results]
    notes = _Notes([], {})
    for result in after:
        if result.id in findings and is_unchecked(result):
            _examined(result, findings[result.id], notes)
    if not workunit.error_mask:
        decision = decide(workunit, after, electorate, settings)
        for result in after:
            if is_viable(result) and result.digest:
                _decided(workunit, result, decision, notes)
        _settle(workunit, after, decision)
    then = transition(workunit, after, now=now, settings=settings)
    changed = {result.id: result for result in then.changed}
    return difference(
        then.workunit,
        before,
        [changed.get(result.id, result) for result in after],
        new=then.new,
        marks=(*notes.marks, *then.marks),
        distrusted=tuple(notes.distrusted.items()),
    )


def _examined(result: Result, finding: Finding, notes: _Notes) -> None:
    """Write what is in the output; what cannot be read is an error of the host (BOINC's too)."""
    result.digest, result.faults, result.problem = finding.digest, finding.faults, finding.problem
    if not finding.problem:
        return
    result.validate_state = ValidateState.INVALID
    if finding.forged:
        notes.marks.append(Mark(result.host, invalid=1))
        notes.distrusted[result.host] = f"result {result.name} was forged: {finding.problem}"
    else:
        result.outcome = Outcome.VALIDATE_ERROR
        notes.marks.append(Mark(result.host, errors=1))


def _decided(workunit: Workunit, result: Result, decision: Decision, notes: _Notes) -> None:
    overturned = result.id in decision.invalid and result.validate_state is ValidateState.VALID
    if result.validate_state not in _OPEN and not overturned:
        return
    if result.id in decision.valid:
        result.validate_state = ValidateState.VALID
        mark = valid_mark(workunit, result, confirmed=decision.confirmed)
        result.credit = mark.credit
        notes.marks.append(mark)
    elif result.id in decision.invalid:
        result.validate_state, result.problem = ValidateState.INVALID, _OTHER_EVIDENCE
        notes.marks.append(Mark(result.host, invalid=1))
        if decision.refuted:
            notes.distrusted[result.host] = f"result {result.name} {_REFUTED}"
    elif result.id in decision.discounted:
        result.validate_state, result.problem = ValidateState.INVALID, _COUNTS_FOR_NOTHING
    else:
        result.validate_state = ValidateState.INCONCLUSIVE


def _settle(workunit: Workunit, results: Sequence[Result], decision: Decision) -> None:
    """What the decision makes of the workunit."""
    if decision.verdict is Verdict.CANONICAL:
        if not workunit.canonical:
            workunit.assimilate_state = AssimilateState.READY
        workunit.canonical = decision.canonical
    elif workunit.canonical:
        workunit.needs_trusted |= decision.verdict is Verdict.TRUSTED_NEEDED
    elif decision.verdict is not Verdict.NONE:
        _ask_for_more(workunit, results, trusted=decision.verdict is Verdict.TRUSTED_NEEDED)


def _ask_for_more(workunit: Workunit, results: Sequence[Result], *, trusted: bool) -> None:
    """One more than there are; BOINC's validator raises `target_nresults` for that."""
    viable = sum(map(is_viable, results))
    if viable > workunit.max_success_results:
        workunit.error_mask |= ErrorMask.TOO_MANY_SUCCESSES
        return
    pending = [result for result in results if result.server_state != ServerState.OVER]
    if trusted and not any(result.for_trusted for result in pending):
        viable += len(pending)  # those that are on their way will not do
    workunit.needs_trusted |= trusted
    workunit.target_nresults = max(workunit.target_nresults, viable + 1)
