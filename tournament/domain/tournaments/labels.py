"""Whose machines may play a tournament, in words; and whether anybody but the site does at all.

Words for what tournaments have as codes and numbers.
"""

from __future__ import annotations

from django.conf import settings
from django.db.models import Q

from tournament.domain.tournaments.estimate import Estimate
from tournament.domain.tournaments.models import Backend, ComputedBy, Tournament

TO_VOLUNTEERS = frozenset({"boinc", "fallback"})
"""The interfaces of PyMW that hand jobs to volunteers' hosts."""
TO_PROJECT = "official"
"""The one that hands them to a BOINC project of somebody else."""
STILL_PRIVATE = Q(series__next_at__isnull=False) | Q(extensions__outcome="") | ~Q(shown_until=None)
"""Tournaments that have agents or results to keep from students even after their deadline."""
REASSIGNED = "reassign"
"""The action in the activity log when an instructor changes who may compute."""
CHOICES = {
    ComputedBy.DEADLINE: "Trusted hosts until the deadline, then all volunteers. If the"
    " tournament has no deadline, only trusted hosts are used",
    ComputedBy.TRUSTED: "Trusted hosts: this server and volunteers' computers that an instructor"
    " has marked as trusted",
    ComputedBy.VOLUNTEERS: "All volunteers: provides the most computing power. Volunteers can"
    " read the code that their computers run, but are never sent their own"
    " team's matches",
    ComputedBy.PROJECT: "Hosts of another BOINC project: as soon as matches start, that project's"
    " members can read and keep all submitted code. They may also compute"
    " their own team's matches",
    ComputedBy.SERVER: "This server only: submitted code never leaves this server",
}
LEADS = {
    ComputedBy.DEADLINE: "computed by trusted hosts until the deadline, then by all volunteers",
    ComputedBy.TRUSTED: "computed by trusted hosts",
    ComputedBy.VOLUNTEERS: "computed by volunteers",
    ComputedBy.PROJECT: "computed by hosts of a BOINC project",
    ComputedBy.SERVER: "computed by this server",
}


def volunteers_help() -> bool:
    """Whether this site hands jobs to volunteers' hosts."""
    return settings.PYMW_INTERFACE in TO_VOLUNTEERS


def to_project() -> bool:
    """Whether this site hands jobs to the official BOINC project of somebody else."""
    return settings.PYMW_INTERFACE == TO_PROJECT


def choices_here() -> dict[str, str]:
    """Who may compute a tournament here, in words, first what is usual; empty: only this server."""
    if to_project():  # nothing leaves the server unless an instructor has read what that means
        return {one: CHOICES[one] for one in (ComputedBy.SERVER, ComputedBy.PROJECT)}
    if volunteers_help():
        return {one: words for one, words in CHOICES.items() if one != ComputedBy.PROJECT}
    return {}


def who_computes(tournament: Tournament) -> ComputedBy:
    """Who plays it here and now: natively, and where that is not offered, it is this server."""
    if tournament.backend == Backend.WASM and tournament.computed_by in choices_here():
        return ComputedBy(tournament.computed_by)
    return ComputedBy.SERVER


def alternatives(tournament: Tournament) -> list[ComputedBy]:
    """Return the machines that an instructor can hand the tournament's remaining jobs to."""
    if tournament.has_ended or tournament.backend != Backend.WASM:
        return []
    offered = (ComputedBy.SERVER, ComputedBy.VOLUNTEERS)
    return [one for one in offered if one in choices_here() and one != who_computes(tournament)]


ENDS = {
    "returned": "enough food was brought home",
    "length": "move limit reached",
    "fault": "decided by forfeit",
    "void": "void (neither team could be loaded)",
}
FAULTS = {
    "load": "could not be loaded",
    "create_team": "failed in createTeam()",
    "start": "failed in registerInitialState()",
    "crash": "crashed",
    "illegal": "chose an illegal action",
    "move_time": "timed out on a move",
    "warnings": "got too many time warnings",
    "total_time": "exceeded the total time limit",
    "memory": "used too much memory",
    "exit": "exited unexpectedly",
    "reply": "sent an unreadable reply",
    "final": "failed in final()",
}


def fault_words(kind: str) -> str:
    """What an agent did, to follow its team's name."""
    return FAULTS.get(kind, kind.replace("_", " "))


def end_words(end: str) -> str:
    return ENDS.get(end, end)


def duration(seconds: float) -> str:
    """A duration in the unit a person would choose: 40 s, 6 min, 2 h 10 min."""
    if seconds < 90:
        return f"{max(1, round(seconds))} s"
    minutes = round(seconds / 60)
    if minutes < 90:
        return f"{minutes} min"
    hours, minutes = divmod(round(minutes / 10) * 10, 60)
    return f"{hours} h {minutes} min" if minutes else f"{hours} h"


def about(estimate: Estimate | None) -> str:
    """An estimate as people say it, with its spread: about 6 min ± 1 min; empty without one."""
    if estimate is None or estimate.seconds <= 0:
        return ""
    words = f"about {duration(estimate.seconds)}"
    if estimate.spread >= 1 and estimate.spread >= estimate.seconds / 20:
        words += f" ± {duration(estimate.spread)}"
    return words
