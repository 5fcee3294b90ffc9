"""Messages (`Stall`) on why work has stopped: an outage, or a silent master process."""

from __future__ import annotations

from django.conf import settings

from tournament.core.failures.causes import Kind
from tournament.core.lab_workers import LAB_INTERFACE
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.labels import format_duration
from tournament.domain.tournaments.master_lease import MasterStatus, Outage

from .stall import ASK_TO_RESTART_MASTER, RESTART_MASTER, START_MASTER, Stall

_RESUMES = "Work resumes automatically once this is fixed."
_TELL_OPERATOR = f"Tell the site's operator. {_RESUMES}"
_HINTS: dict[str, str] = {
    Kind.DATABASE: "Check the database server and its disk.",
    Kind.DISK: "Free some space, or check the folder's mount and permissions.",
    Kind.RESOURCES: "Check the server's memory and the limits of the site's user.",
    Kind.BROKER: "Check that the broker is running, and that CELERY_BROKER_URL is correct.",
}
_SEE_LOG = "The log of the master process has the details."


def stalls(master: MasterStatus) -> list[Stall]:
    return [describe(one) for one in master.outages]


def describe(outage: Outage) -> Stall:
    if outage.kind == Kind.LAB_MACHINE:
        return Stall(
            f"The lab machine {outage.machine} is failing, so its work goes elsewhere:"
            f" {outage.sentence}",
            advice="No result is affected. Tell whoever looks after that machine.",
            can_wait=True,
            hint=f"Read the worker's log on {outage.machine}. The site retries it every minute.",
            is_error=False,
        )
    if outage.kind == Kind.WORKERS and settings.PYMW_INTERFACE == LAB_INTERFACE:
        wait = format_duration(settings.VOLUNTEER_PATIENCE)
        takes_over = f"This server takes over within {wait}."
        return Stall(
            outage.sentence,
            advice=takes_over,
            can_wait=True,
            hint=f"Check the workers on the lab machines. {takes_over}",
            is_error=False,
        )
    hint = f"{_HINTS.get(outage.kind, _SEE_LOG)} {_RESUMES}"
    return Stall(outage.sentence, advice=_TELL_OPERATOR, hint=hint)


def unwritable_database(master: MasterStatus) -> Stall | None:
    """Return a `Stall` if the master only seems dead because it cannot write its heartbeat."""
    return describe(master.outages[0]) if master.outages and not master.has_lease else None


def missing_heartbeat(master: MasterStatus) -> Stall:
    """Return a `Stall` that explains why the master, running or not, sends no heartbeat."""
    if stall := unwritable_database(master):
        return stall
    if master.is_alive_here:
        return Stall(
            "The master process, which runs tournaments, is running but has sent no heartbeat for"
            f" {master_lease.LEASE.seconds} seconds. It may be waiting for a disk or the database.",
            advice=ASK_TO_RESTART_MASTER,
            hint=RESTART_MASTER,
        )
    return Stall(
        "The master process, which runs tournaments, is not running.",
        advice="Ask the site's operator to start the master process. Work will then resume"
        " automatically.",
        hint=START_MASTER,
    )
