"""The first half of a scheduler RPC: storing a client's result reports."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from pymw_bridge.boinc.protocol.request import ReportedFile, ReportedResult, SchedulerRequest
from pymw_bridge.boinc.protocol.xml_writer import MAX_NAME_BYTES, escape
from pymw_bridge.boinc.rows import AppVersion, Assignment
from pymw_bridge.boinc.scheduler.host_identification import Contact
from pymw_bridge.boinc.scheduler.report_rules import (
    Changes,
    ClientCommand,
    apply_progress,
    apply_report,
    command_for,
    detach,
    lost_results,
    mean_run_time,
    still_needed,
)
from pymw_bridge.boinc.states import Outcome, ServerState
from pymw_bridge.boinc.store import Store

__all__ = ["MAX_RESULTS_PER_REQUEST", "Intake", "process_reports"]

MAX_RESULTS_PER_REQUEST = 2000
"""Maximum number of finished results, and separately of unfinished results, processed per request.

The client repeats the remaining reports in its next request.
"""


@dataclass(slots=True)
class Intake:
    """The outcome of processing a client's reports."""

    acks: tuple[str, ...] = ()
    commands: dict[ClientCommand, tuple[str, ...]] = field(default_factory=dict)
    running: list[Assignment] = field(default_factory=list)
    missing: list[Assignment] = field(default_factory=list)  # a subset of `running`
    exceeded_swap_limit: bool = False  # the host has just returned a job for this reason


def process_reports(
    store: Store,
    contact: Contact,
    request: SchedulerRequest,
    outputs: Mapping[str, ReportedFile],
    versions: Mapping[str, AppVersion],
    *,
    now: float,
) -> Intake:
    """Store the results and progress that a client reports.

    `outputs` maps result names to verified uploads.

    Every reported name is acknowledged, even if the result is unknown, already over or assigned to
    another host. The exception is a report that the store did not save, so that the client sends it
    again.
    """
    reports: dict[str, ReportedResult] = {}
    for report in request.results[:MAX_RESULTS_PER_REQUEST]:
        reports.setdefault(report.name, report)
    others = request.other_results[:MAX_RESULTS_PER_REQUEST]
    progress = [
        job for job in request.in_progress[:MAX_RESULTS_PER_REQUEST] if job.name not in reports
    ]
    names = {*reports, *others, *(job.name for job in progress)}
    known = store.results_named(names) if names else {}
    assigned = store.assigned_to(contact.host.id)
    changes = _reported(contact, reports, known, outputs, now)
    for job in progress:
        after = job.name in known and apply_progress(
            known[job.name], job, host=contact.host.id, now=now
        )
        if after:
            changes.put(known[job.name].result, after, wake=False)
    missing = _results_to_resend(contact, request, assigned, versions, changes, now)
    written = _write(store, contact, changes, now)
    return Intake(
        acks=_acks(reports, changes, written),
        commands=_commands(contact, others, known, now),
        running=[each for each in assigned if not _is_over(each, changes)],
        missing=missing,
        exceeded_swap_limit=any(each.exceeded_swap_limit for each in changes.results.values()),
    )


def _reported(
    contact: Contact,
    reports: Mapping[str, ReportedResult],
    known: Mapping[str, Assignment],
    outputs: Mapping[str, ReportedFile],
    now: float,
) -> Changes:
    changes = Changes()
    host = contact.host
    for name, report in reports.items():
        if name not in known:
            continue
        before, estimate = known[name].result, known[name].workunit.seconds_estimate
        after = apply_report(
            before, report, outputs.get(name), host=host.id, ncpus=host.ncpus, now=now
        )
        if after:
            changes.report(before, after, estimate=estimate)
    return changes


def _results_to_resend(
    contact: Contact,
    request: SchedulerRequest,
    assigned: Sequence[Assignment],
    versions: Mapping[str, AppVersion],
    changes: Changes,
    now: float,
) -> list[Assignment]:
    """Return the results that are assigned to the host but missing on its client, to resend.

    The returned results are switched to the current app version. All updates are recorded in
    `changes`.

    A missing result is marked as over instead of being resent in two cases:

    - The client has detached from the project, which discards all its jobs.
    - The workunit no longer needs the result.
    """
    missing = []
    for each in lost_results(assigned, request):
        version = versions.get(each.workunit.app_name)
        if contact.detached:
            changes.put(each.result, detach(each.result, now=now))
        elif not still_needed(each.workunit):
            over = replace(
                each.result, server_state=ServerState.OVER, outcome=Outcome.DIDNT_NEED, received=now
            )
            changes.put(each.result, over)
        elif version is not None and now < each.result.deadline:
            missing.append(each)
            if version.id != each.result.app_version:
                changes.put(each.result, replace(each.result, app_version=version.id), wake=False)
    return missing


def _write(store: Store, contact: Contact, changes: Changes, now: float) -> set[int]:
    """Save the changes to results and their host, and return the IDs of the saved results.

    The writes follow the lock order described in `boinc.store`.
    """
    if not changes.results:
        return set()
    if changes.woken:
        store.wake(sorted(changes.woken), now=now)
    written = store.save_results(list(changes.results.values()), was=changes.was)
    if changes.names:
        store.record_outcomes(
            contact.host.id,
            errors=changes.failures,
            elapsed=mean_run_time(changes, known=contact.host.elapsed > 0),
        )
    return written


def _acks(
    reports: Mapping[str, ReportedResult], changes: Changes, written: set[int]
) -> tuple[str, ...]:
    failed = {name for name, number in changes.names.items() if number not in written}
    # A name that is too long for a reply cannot belong to this project.
    return tuple(
        name
        for name in reports
        if name not in failed and len(escape(name).encode()) <= MAX_NAME_BYTES
    )


def _commands(
    contact: Contact, others: Sequence[str], known: Mapping[str, Assignment], now: float
) -> dict[ClientCommand, tuple[str, ...]]:
    """Group the client's unreported results by the command to send, ABORT for a distrusted host."""
    commands: dict[ClientCommand, list[str]] = {command: [] for command in ClientCommand}
    for name in others:
        command = command_for(known.get(name), host=contact.host.id, now=now)
        commands[ClientCommand.ABORT if contact.host.distrusted else command].append(name)
    return {command: tuple(names) for command, names in commands.items()}


def _is_over(each: Assignment, changes: Changes) -> bool:
    after = changes.results.get(each.result.id, each.result)
    return after.server_state is not ServerState.IN_PROGRESS
