"""BOINC's validator as a pure function, which applies output checks and the quorum decision."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import AssimilateState, ErrorMask, Outcome, ServerState, ValidateState
from pymw_bridge.boinc.validation.output_check import Finding
from pymw_bridge.boinc.validation.quorum import Decision, QuorumContext, Verdict, decide
from pymw_bridge.boinc.validation.transitioner import (
    Transition,
    build_transition,
    cancelled,
    is_unchecked,
    is_viable,
    transition,
)
from pymw_bridge.boinc.validation.trust import HostUpdate, update_for_valid_result

__all__ = ["apply_findings"]

_REFUTED = "did not match the result from the server or a trusted host"
_MISMATCH = "the result does not match the accepted (canonical) result"
_DISCOUNTED = "results from this host are no longer accepted"
_OPEN = frozenset({ValidateState.INIT, ValidateState.INCONCLUSIVE})


@dataclass(slots=True)
class _HostChanges:
    host_updates: list[HostUpdate]
    distrusted: dict[int, str]


def apply_findings(
    workunit: Workunit,
    results: Sequence[Result],
    findings: Mapping[int, Finding],
    context: QuorumContext,
    *,
    now: float,
    settings: ProjectSettings,
) -> Transition:
    """Validate a workunit's unchecked results, and return the changes to save as a `Transition`.

    `findings` maps result IDs to the outcome of checking their output files. A result is never
    validated, credited or penalised twice. The arguments are not modified.
    """
    before, workunit = results, replace(workunit)
    after = [replace(result) for result in results]
    changes = _HostChanges([], {})
    checked = [(r, findings[r.id]) for r in after if r.id in findings and is_unchecked(r)]
    obsolete = next((finding for _, finding in checked if finding.obsolete), None)
    if obsolete:
        workunit = cancelled(workunit, now=now)
        _drop_undecided(after, obsolete.problem)
    else:
        for result, finding in checked:
            _record_finding(result, finding, changes)
    if not obsolete and not workunit.error_mask:
        decision = decide(workunit, after, context, settings)
        for result in after:
            if is_viable(result) and result.digest:
                _apply_decision(workunit, result, decision, changes)
        _update_workunit(workunit, after, decision)
    step = transition(workunit, after, now=now, settings=settings)
    changed = {result.id: result for result in step.changed}
    return build_transition(
        step.workunit,
        before,
        [changed.get(result.id, result) for result in after],
        new=step.new,
        host_updates=(*changes.host_updates, *step.host_updates),
        distrusted=tuple(changes.distrusted.items()),
    )


def _drop_undecided(results: Sequence[Result], reason: str) -> None:
    for result in results:
        if is_viable(result) and result.validate_state in _OPEN:
            result.validate_state, result.problem = ValidateState.NO_CHECK, reason


def _record_finding(result: Result, finding: Finding, changes: _HostChanges) -> None:
    """Store the outcome of an output file's check (`finding`) in the BOINC result.

    As in BOINC, an unreadable output counts as an error of the host.
    """
    result.digest, result.faults, result.problem = finding.digest, finding.faults, finding.problem
    if not finding.problem:
        return
    result.validate_state = ValidateState.INVALID
    if finding.forged:
        changes.host_updates.append(HostUpdate(result.host, invalid=1))
        changes.distrusted[result.host] = f"result {result.name} was forged: {finding.problem}"
    else:
        result.outcome = Outcome.VALIDATE_ERROR
        changes.host_updates.append(HostUpdate(result.host, errors=1))


def _apply_decision(
    workunit: Workunit, result: Result, decision: Decision, changes: _HostChanges
) -> None:
    overturned = result.id in decision.invalid and result.validate_state is ValidateState.VALID
    if result.validate_state not in _OPEN and not overturned:
        return
    if result.id in decision.valid:
        result.validate_state = ValidateState.VALID
        update = update_for_valid_result(workunit, result, confirmed=decision.confirmed)
        result.credit = update.credit
        changes.host_updates.append(update)
    elif result.id in decision.invalid:
        result.validate_state, result.problem = ValidateState.INVALID, _MISMATCH
        changes.host_updates.append(HostUpdate(result.host, invalid=1))
        if decision.refuted:
            changes.distrusted[result.host] = f"result {result.name} {_REFUTED}"
    elif result.id in decision.discounted:
        result.validate_state, result.problem = ValidateState.INVALID, _DISCOUNTED
    else:
        result.validate_state = ValidateState.INCONCLUSIVE


def _update_workunit(workunit: Workunit, results: Sequence[Result], decision: Decision) -> None:
    """Set the workunit's canonical result or request more results, as the quorum decided."""
    if decision.verdict is Verdict.CANONICAL:
        if not workunit.canonical:
            workunit.assimilate_state = AssimilateState.READY
        workunit.canonical = decision.canonical
    elif workunit.canonical:
        workunit.needs_trusted |= decision.verdict is Verdict.TRUSTED_NEEDED
    elif decision.verdict is not Verdict.NONE:
        _request_result(workunit, results, trusted=decision.verdict is Verdict.TRUSTED_NEEDED)


def _request_result(workunit: Workunit, results: Sequence[Result], *, trusted: bool) -> None:
    """Request one more result by raising `target_nresults`, as BOINC's validator does."""
    viable = sum(map(is_viable, results))
    if viable > workunit.max_success_results:
        workunit.error_mask |= ErrorMask.TOO_MANY_SUCCESSES
        return
    pending = [result for result in results if result.server_state != ServerState.OVER]
    if trusted and not any(result.for_trusted for result in pending):
        viable += len(pending)  # pending untrusted results cannot decide the workunit
    workunit.needs_trusted |= trusted
    workunit.target_nresults = max(workunit.target_nresults, viable + 1)
