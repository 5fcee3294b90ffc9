"""The first half of an RPC: what a client reports and has is written down, in a few store calls."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from pymw_bridge.boinc.protocol.request import ReportedFile, ReportedResult, SchedulerRequest
from pymw_bridge.boinc.protocol.xml_writer import LONGEST_NAME, escape
from pymw_bridge.boinc.rows import AppVersion, Assignment
from pymw_bridge.boinc.scheduler.hosts import Contact
from pymw_bridge.boinc.scheduler.reports import (
    Changes,
    Order,
    detach,
    lost,
    order_for,
    pace,
    received,
    still_needed,
    under_way,
)
from pymw_bridge.boinc.states import Outcome, ServerState
from pymw_bridge.boinc.store import Store

__all__ = ["MOST_NAMES", "Intake", "take_in"]

MOST_NAMES = 2000
"""So many results a client may report, and have, in one request; it reports the rest again."""


@dataclass(slots=True)
class Intake:
    """What follows from the reports: orders for the client, what it runs, what it never got."""

    acks: tuple[str, ...] = ()
    orders: dict[Order, tuple[str, ...]] = field(default_factory=dict)
    running: list[Assignment] = field(default_factory=list)
    missing: list[Assignment] = field(default_factory=list)  # among `running`
    exceeded_swap_limit: bool = False  # the host has just returned a job for this reason


def take_in(
    store: Store,
    contact: Contact,
    request: SchedulerRequest,
    outputs: Mapping[str, ReportedFile],
    versions: Mapping[str, AppVersion],
    *,
    now: float,
) -> Intake:
    """Write down what a host says of results. `outputs`: by result, what has really arrived.

    Every reported name is acknowledged, also what is unknown, over or another host's; only what
    the store did not take is not, so that its client reports it again.
    """
    reports: dict[str, ReportedResult] = {}
    for report in request.results[:MOST_NAMES]:
        reports.setdefault(report.name, report)
    others = request.other_results[:MOST_NAMES]
    progress = [job for job in request.in_progress[:MOST_NAMES] if job.name not in reports]
    names = {*reports, *others, *(job.name for job in progress)}
    known = store.results_named(names) if names else {}
    assigned = store.assigned_to(contact.host.id)
    changes = _reported(contact, reports, known, outputs, now)
    for job in progress:
        after = job.name in known and under_way(known[job.name], job, host=contact.host.id, now=now)
        if after:
            changes.put(known[job.name].result, after, wake=False)
    missing = _unheard_of(contact, request, assigned, versions, changes, now)
    written = _write(store, contact, changes, now)
    return Intake(
        acks=_acks(reports, changes, written),
        orders=_orders(contact, others, known, now),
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
        after = received(before, report, outputs.get(name), host=host.id, ncpus=host.ncpus, now=now)
        if after:
            changes.report(before, after, estimate=estimate)
    return changes


def _unheard_of(
    contact: Contact,
    request: SchedulerRequest,
    assigned: Sequence[Assignment],
    versions: Mapping[str, AppVersion],
    changes: Changes,
    now: float,
) -> list[Assignment]:
    """What its client has never heard of: over, if that does not matter any more, else to be sent
    again, with the version that there is now."""
    missing = []
    for each in lost(assigned, request):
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
    """Write the changes, in the order of locks that the store asks for; what was written."""
    if not changes.results:
        return set()
    if changes.woken:
        store.wake(sorted(changes.woken), now=now)
    written = store.save_results(list(changes.results.values()), was=changes.was)
    if changes.names:
        store.judge_host(
            contact.host.id,
            errors=changes.failures,
            elapsed=pace(changes, known=contact.host.elapsed > 0),
        )
    return written


def _acks(
    reports: Mapping[str, ReportedResult], changes: Changes, written: set[int]
) -> tuple[str, ...]:
    failed = {name for name, number in changes.names.items() if number not in written}
    # A name that is too long for a reply is none of ours.
    return tuple(
        name
        for name in reports
        if name not in failed and len(escape(name).encode()) <= LONGEST_NAME
    )


def _orders(
    contact: Contact, others: Sequence[str], known: Mapping[str, Assignment], now: float
) -> dict[Order, tuple[str, ...]]:
    """What the client is to do with what it has; nothing of a distrusted host is worth its time."""
    orders: dict[Order, list[str]] = {order: [] for order in Order}
    for name in others:
        order = order_for(known.get(name), host=contact.host.id, now=now)
        orders[Order.ABORT if contact.host.distrusted else order].append(name)
    return {order: tuple(names) for order, names in orders.items()}


def _is_over(each: Assignment, changes: Changes) -> bool:
    after = changes.results.get(each.result.id, each.result)
    return after.server_state is not ServerState.IN_PROGRESS
