"""Why a workunit waits, in one sentence: a pure function of what is known about it and the hosts.

The rules are those of dispatching: a host gets one result of a workunit per owner, after a while
another one if that came to nothing, never one in which its owner's team plays, and what is for
trusted hosts goes to no other.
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
    """A result of the workunit: its phase, whose host has it (0 = this server), who may take it."""

    phase: Phase
    owner: int = 0
    for_trusted: bool = False


@dataclass(frozen=True)
class Waiting:
    """A workunit: `excluded` are owners that must not compute it.

    `has_program` tells whether a program that can compute it is published.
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
        """True if only a volunteer's host can take the next step."""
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


@dataclass(frozen=True)
class Present:
    """A host that was in touch lately, may compute, and is not distrusted."""

    owner: int
    trusted: bool = False
    busy: bool = False


def why_it_waits(workunit: Waiting, present: Sequence[Present], *, master: bool) -> str:
    """A sentence without its full stop; "" when nothing is waited for.

    `present` are the hosts that could compute at all, `master` tells whether a master runs.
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
        return _under_way(workunit)
    unsent = [attempt for attempt in workunit.attempts if attempt.phase == Phase.UNSENT]
    if not unsent:
        return (
            "Waiting for this server to process the job"
            if master
            else "The site's master process is not running"
        )
    if all(attempt.for_trusted for attempt in unsent):
        return _for_trusted(present, master)
    if any(attempt.for_trusted for attempt in unsent) and master:
        return "This server will play the job unless a host takes it first"
    return _for_hosts(workunit, present)


def _under_way(workunit: Waiting) -> str:
    if any(attempt.phase == Phase.PROVISIONAL for attempt in workunit.attempts):
        return "Another host is confirming the provisional result"
    return ""


def _for_trusted(present: Sequence[Present], master: bool) -> str:
    if master:
        return "Waiting for confirmation by this server or a trusted host"
    if any(host.trusted for host in present):
        return (
            "Waiting for confirmation by a trusted host, because the site's master process is not"
            " running"
        )
    return (
        "The result cannot be confirmed, because no trusted host is online and the site's master"
        " process is not running"
    )


def shortage(workunit: Waiting, present: Sequence[Present]) -> Shortage | None:
    """Return why none of the `present` hosts may take the workunit; None if one may."""
    if not workunit.has_program:
        return Shortage.NO_APP
    if not present:
        return Shortage.NO_HOST
    if workunit.reach == Reach.TRUSTED and not any(host.trusted for host in present):
        return Shortage.NO_TRUSTED_HOST
    if not _allowed(workunit, present):
        return Shortage.CONFLICT_OF_INTEREST
    return None if _fresh(workunit, present) else Shortage.NO_SECOND_OWNER


def _allowed(workunit: Waiting, present: Sequence[Present]) -> list[Present]:
    able = [host for host in present if host.trusted or workunit.reach != Reach.TRUSTED]
    return [host for host in able if host.owner not in workunit.excluded]


def _fresh(workunit: Waiting, present: Sequence[Present]) -> list[Present]:
    """Return the allowed hosts whose owner has not had the workunit yet."""
    had = {attempt.owner for attempt in workunit.attempts if attempt.owner}
    return [host for host in _allowed(workunit, present) if host.owner not in had]


def _for_hosts(workunit: Waiting, present: Sequence[Present]) -> str:
    """For what any host of the right kind may take: which of the conditions none fulfils."""
    match shortage(workunit, present):
        case Shortage.NO_APP:
            return "Waiting for a version of the volunteer app that can run this job"
        case Shortage.NO_HOST | Shortage.NO_TRUSTED_HOST:
            only_trusted = workunit.reach == Reach.TRUSTED
            return "No trusted host is online" if only_trusted else "No host is online"
        case Shortage.CONFLICT_OF_INTEREST:
            return "Every online host belongs to a member of one of the two teams"
        case Shortage.NO_SECOND_OWNER:
            owners = {host.owner for host in _allowed(workunit, present)}
            return _for_another_owner(workunit, owners)
    fresh = _fresh(workunit, present)
    free = [host for host in fresh if not host.busy]
    if not free:
        count = len(fresh)
        return "The only eligible host is busy" if count == 1 else _all_busy(count)
    return "Will be sent to the next host that asks for work"


def _for_another_owner(workunit: Waiting, owners: set[int]) -> str:
    kept = {attempt.owner for attempt in workunit.attempts if attempt.phase not in _LOST}
    if owners <= kept:
        return (
            "Waiting for another volunteer, because everyone online has already computed this job"
        )
    return "Waiting for another volunteer, or for a volunteer whose attempt failed to retry the job"


def _all_busy(hosts: int) -> str:
    return f"All {hosts} eligible hosts are busy"
