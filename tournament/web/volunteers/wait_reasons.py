"""Pure functions that explain in one sentence why a BOINC workunit is waiting.

They mirror the scheduler's rules:

- Each volunteer gets one attempt at a workunit. If that attempt fails, the volunteer may get
  another after a delay.
- A host never gets a workunit in which its owner's team plays.
- A student's host gets only what `volunteers.code_access` allows.
- Work that is reserved for trusted hosts is not sent to other hosts.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum, auto

from tournament.volunteers.states import Reach

from .result_phases import Phase

_LOST = frozenset({Phase.BROKEN, Phase.MISSED, Phase.LEFT, Phase.UNNEEDED})


@dataclass(frozen=True)
class Attempt:
    """One attempt to compute a workunit, which BOINC calls a result.

    `owner` is the user ID of the volunteer whose host got the attempt, or 0 for this server.
    `for_trusted` is True if the attempt is reserved for a trusted host.
    """

    phase: Phase
    owner: int = 0
    for_trusted: bool = False


@dataclass(frozen=True)
class WaitingWorkunit:
    """The facts about a BOINC workunit that determine why it is waiting.

    `excluded` contains the IDs of the users who must not compute the workunit. `has_program` is
    True if the site offers a program with which volunteers' hosts can compute it.
    """

    reach: Reach
    attempts: Sequence[Attempt] = ()
    excluded: frozenset[int] = frozenset()
    being_checked: bool = False
    has_result: bool = False
    has_failed: bool = False
    has_program: bool = True

    @property
    def needs_a_host(self) -> bool:
        """True if the workunit cannot make progress until a volunteer's host computes it."""
        unsent = [attempt for attempt in self.attempts if attempt.phase == Phase.UNSENT]
        is_settling = self.being_checked or self.has_result or self.has_failed
        return bool(unsent) and not is_settling and not any(one.for_trusted for one in unsent)


class Shortage(Enum):
    """The reason why none of the hosts that are online may take a workunit."""

    NO_APP = auto()
    NO_HOST = auto()
    NO_TRUSTED_HOST = auto()
    CONFLICT_OF_INTEREST = auto()
    NO_SECOND_OWNER = auto()
    ONLY_STUDENTS = auto()


@dataclass(frozen=True)
class OnlineHost:
    """A host that has contacted the server recently, has an approved owner, and is not blocked.

    `is_barred` is True if the owner may not have the jobs in question, as a student of the course.
    """

    owner: int
    trusted: bool = False
    busy: bool = False
    is_barred: bool = False


def explain_wait(workunit: WaitingWorkunit, present: Sequence[OnlineHost], *, master: bool) -> str:
    """Return a sentence, without a full stop, that explains why the workunit is waiting.

    Return an empty string if the workunit is not waiting. `present` lists the online hosts that may
    get work. `master` is True if the site's master process is running.
    """
    if workunit.has_failed:
        return ""
    if workunit.has_result:
        return (
            ""
            if master
            else "Finished, but not saved because the site's master process is not running"
        )
    if workunit.being_checked:
        if master:
            return "A result is being validated"
        return (
            "A result has arrived, but cannot be validated because the site's master process is"
            " not running"
        )
    if any(attempt.phase == Phase.COMPUTING for attempt in workunit.attempts):
        return _in_progress_reason(workunit)
    unsent = [attempt for attempt in workunit.attempts if attempt.phase == Phase.UNSENT]
    if not unsent:
        return (
            "Waiting for this server to process the job"
            if master
            else "The site's master process is not running"
        )
    if all(attempt.for_trusted for attempt in unsent):
        return _trusted_host_reason(present, master)
    if any(attempt.for_trusted for attempt in unsent) and master:
        return "This server will play the job unless a host takes it first"
    return _unsent_reason(workunit, present)


def _in_progress_reason(workunit: WaitingWorkunit) -> str:
    if any(attempt.phase == Phase.PROVISIONAL for attempt in workunit.attempts):
        return "Another host is confirming the provisional result"
    return ""


def _trusted_host_reason(present: Sequence[OnlineHost], master: bool) -> str:
    if master:
        return "Waiting for confirmation by this server or a trusted host"
    if any(host.trusted and not host.is_barred for host in present):
        return (
            "Waiting for confirmation by a trusted host, because the site's master process is not"
            " running"
        )
    return (
        "The result cannot be confirmed, because no trusted host is online and the site's master"
        " process is not running"
    )


def shortage(workunit: WaitingWorkunit, present: Sequence[OnlineHost]) -> Shortage | None:
    """Return why none of the `present` hosts may take the workunit, or None if one may."""
    found = _shortage(workunit, [host for host in present if not host.is_barred])
    return Shortage.ONLY_STUDENTS if found and not _shortage(workunit, present) else found


def _shortage(workunit: WaitingWorkunit, present: Sequence[OnlineHost]) -> Shortage | None:
    if not workunit.has_program:
        return Shortage.NO_APP
    if not present:
        return Shortage.NO_HOST
    if workunit.reach == Reach.TRUSTED and not any(host.trusted for host in present):
        return Shortage.NO_TRUSTED_HOST
    if not _eligible_hosts(workunit, present):
        return Shortage.CONFLICT_OF_INTEREST
    return None if _untried_hosts(workunit, present) else Shortage.NO_SECOND_OWNER


def _eligible_hosts(workunit: WaitingWorkunit, present: Sequence[OnlineHost]) -> list[OnlineHost]:
    able = [host for host in present if host.trusted or workunit.reach != Reach.TRUSTED]
    return [host for host in able if host.owner not in workunit.excluded]


def _untried_hosts(workunit: WaitingWorkunit, present: Sequence[OnlineHost]) -> list[OnlineHost]:
    """Return the eligible hosts whose owners have not yet been sent the workunit."""
    had = {attempt.owner for attempt in workunit.attempts if attempt.owner}
    return [host for host in _eligible_hosts(workunit, present) if host.owner not in had]


def _unsent_reason(workunit: WaitingWorkunit, present: Sequence[OnlineHost]) -> str:
    """Explain why a workunit that is open to volunteers' hosts has not been sent to one yet."""
    found = shortage(workunit, present)
    present = [host for host in present if not host.is_barred]
    match found:
        case Shortage.ONLY_STUDENTS:
            return "Only students' hosts are available, and they may not have this job"
        case Shortage.NO_APP:
            return "Waiting for a version of the volunteer app that can run this job"
        case Shortage.NO_HOST | Shortage.NO_TRUSTED_HOST:
            only_trusted = workunit.reach == Reach.TRUSTED
            return "No trusted host is online" if only_trusted else "No host is online"
        case Shortage.CONFLICT_OF_INTEREST:
            return "Every online host belongs to a member of one of the two teams"
        case Shortage.NO_SECOND_OWNER:
            owners = {host.owner for host in _eligible_hosts(workunit, present)}
            return _second_owner_reason(workunit, owners)
    fresh = _untried_hosts(workunit, present)
    free = [host for host in fresh if not host.busy]
    if not free:
        count = len(fresh)
        return "The only eligible host is busy" if count == 1 else _all_busy(count)
    return "Will be sent to the next host that asks for work"


def _second_owner_reason(workunit: WaitingWorkunit, owners: set[int]) -> str:
    kept = {attempt.owner for attempt in workunit.attempts if attempt.phase not in _LOST}
    if owners <= kept:
        return (
            "Waiting for another volunteer, because everyone online has already computed this job"
        )
    return "Waiting for another volunteer, or for a volunteer whose attempt failed to retry the job"


def _all_busy(hosts: int) -> str:
    return f"All {hosts} eligible hosts are busy"
