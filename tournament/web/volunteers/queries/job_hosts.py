"""Queries that show which volunteers' hosts are computing a tournament job, or have computed it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from django.urls import reverse

from tournament.domain.accounts.models import User
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import JobState
from tournament.volunteers.models import Host, Result, Workunit
from tournament.volunteers.states import Outcome
from tournament.web.volunteers.result_phases import Phase

from .result_rows import ResultRow, build_result_row

SERVER_NOTES = {
    JobState.RUNNING: "This server is playing the matches because no volunteer finished in time.",
    JobState.DONE: "This server played the matches because no volunteer finished in time.",
}


@dataclass(frozen=True)
class Visitor:
    """The person viewing a job's page: their user ID, and whether they manage the job's course.

    `sees_names` is false if the course hides its members' names from this person.
    """

    user: int | None
    manages: bool
    sees_names: bool = True


@dataclass(frozen=True)
class HostDescription:
    """A description of a host that computed a job, limited to the details that the visitor may see.

    `url` links to the host's page. It is empty if the visitor may not open that page.
    """

    description: str
    url: str = ""


@dataclass(frozen=True)
class Attempt:
    """One host's attempt at a job. `is_accepted` is true if its result decided the job."""

    row: ResultRow
    host: HostDescription
    is_accepted: bool

    @property
    def note(self) -> str:
        """The attempt's status, explained. Empty for provisional results, which share one note."""
        return "" if self.row.phase == Phase.PROVISIONAL else self.row.description


@dataclass(frozen=True)
class JobAttempts:
    """The attempts by volunteers' hosts to compute a job since it was last requeued.

    - `lines` has the attempts, oldest first.
    - `canonical_result` is the primary key of the BOINC result that decided the job, or 0.
    - `waits_for` describes the computer that must still confirm a returned result, such as "a
      second computer". It is "" if no result needs confirmation.
    - `server_note` is a message saying that this server took over the job, or "".
    - `recorded_hosts` lists the hosts that agreed on the job's outcome. This list replaces `lines`
      after the job's BOINC records have been deleted.
    """

    lines: list[Attempt] = field(default_factory=list)
    waits_for: str = ""
    canonical_result: int = 0
    server_note: str = ""
    recorded_hosts: list[HostDescription] = field(default_factory=list)


def job_attempts(job: Job, viewer: Visitor | None) -> JobAttempts | None:
    """Return the hosts' attempts at the job, or None if it was never offered to hosts."""
    workunit = Workunit.objects.filter(key=job.task_key).order_by("-pk").first()
    if workunit is None:
        return _from_recorded_hosts(job, viewer)
    rows = workunit.results.select_related("host", "user__volunteer").defer("stderr")
    shown = [row for row in rows.order_by("pk") if row.outcome != Outcome.DIDNT_NEED]
    lines = [
        Attempt(
            build_result_row(row), describe_result_host(row, viewer), row.pk == workunit.canonical
        )
        for row in shown
    ]
    waits_for = "" if workunit.canonical else _waits_for([line.row for line in lines])
    taken_back = workunit.error_mask and not workunit.canonical
    server_note = SERVER_NOTES.get(JobState(job.state), "") if taken_back else ""
    return JobAttempts(lines, "" if server_note else waits_for, workunit.canonical, server_note)


def _from_recorded_hosts(job: Job, viewer: Visitor | None) -> JobAttempts | None:
    if job.state != JobState.DONE or not job.hosts:
        return None
    return JobAttempts(recorded_hosts=describe_hosts(job.hosts, viewer))


def describe_hosts(hosts: Sequence[int], viewer: Visitor | None) -> list[HostDescription]:
    """Describe the hosts with these primary keys, as stored in `Job.hosts`."""
    found = Host.objects.filter(pk__in=hosts).select_related("user__volunteer")
    return [_describe_host(host, host.user, viewer) for host in found.order_by("pk")]


def _waits_for(lines: list[ResultRow]) -> str:
    if all(line.phase != Phase.PROVISIONAL for line in lines):
        return ""
    open_ones = [line for line in lines if line.phase in (Phase.UNSENT, Phase.COMPUTING)]
    if open_ones and all(line.result.for_trusted for line in open_ones):
        return "this server or a trusted computer"
    return "a second computer"


def describe_result_host(result: Result, viewer: Visitor | None) -> HostDescription:
    """Describe the result's host. Load the result with its host, user and volunteer."""
    if result.host is None:
        return HostDescription("a trusted computer" if result.for_trusted else "a computer")
    return _describe_host(result.host, result.user, viewer)


def _describe_host(host: Host, owner: User | None, viewer: Visitor | None) -> HostDescription:
    if host.is_server:
        return HostDescription("this server")
    if viewer is not None:
        page = reverse("volunteers:host", args=[host.pk])
        if owner and owner.pk == viewer.user:
            return HostDescription(f"your computer {host}", page)
        if viewer.manages:
            return HostDescription(f"computer {host} (owner: {owner})", page)
        if not viewer.sees_names:
            owner = None
    return HostDescription(f"a computer owned by {_public_name(owner)}")


def _public_name(user: User | None) -> str:
    """Return the user's name if they agreed to show it, or else "a volunteer"."""
    volunteer = getattr(user, "volunteer", None)
    return str(user) if volunteer is not None and volunteer.shows_name else "a volunteer"
