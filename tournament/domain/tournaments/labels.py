"""Display text for tournaments: who computes them, match endings, faults and durations.

This module also determines which machines this site can send jobs to.
"""

from __future__ import annotations

from django.conf import settings
from django.db.models import Q

from tournament.domain.tournaments.late_code import late_code_can_enter
from tournament.domain.tournaments.models import Backend, ComputedBy, Tournament
from tournament.domain.tournaments.time_estimates import Estimate
from tournament.domain.tournaments.visibility import RESTRICTED

VOLUNTEER_INTERFACES = frozenset({"boinc", "fallback"})
"""The PyMW interfaces that send jobs to volunteers' hosts."""
PROJECT_INTERFACE = "official"
"""The PyMW interface that sends jobs to an external BOINC project."""
COMPUTED_BY_DESCRIPTIONS = {
    ComputedBy.DEADLINE: "Trusted hosts until the deadline, then all volunteers. If the"
    " tournament has no deadline, only trusted hosts are used",
    ComputedBy.TRUSTED: "Trusted hosts: this server and volunteers' computers that an instructor"
    " has marked as trusted",
    ComputedBy.VOLUNTEERS: "All volunteers: provides the most computing power. Volunteers can"
    " read the code that their computers run, but are never sent their own"
    " team's matches. Students take part only if you allow that for the course",
    ComputedBy.PROJECT: "Hosts of another BOINC project: as soon as matches start, that project's"
    " members can read and keep all submitted code. They may also compute"
    " their own team's matches",
    ComputedBy.SERVER: "This server only: submitted code never leaves this server",
}
COMPUTED_BY_PHRASES = {
    ComputedBy.DEADLINE: "computed by trusted hosts until the deadline, then by all volunteers",
    ComputedBy.TRUSTED: "computed by trusted hosts",
    ComputedBy.VOLUNTEERS: "computed by volunteers",
    ComputedBy.PROJECT: "computed by hosts of a BOINC project",
    ComputedBy.SERVER: "computed by this server",
}


def still_private() -> Q:
    """Return a filter for tournaments whose code or results stay private after the deadline."""
    return Q(series__next_at__isnull=False) | late_code_can_enter() | RESTRICTED


def uses_volunteers() -> bool:
    return settings.PYMW_INTERFACE in VOLUNTEER_INTERFACES


def uses_external_project() -> bool:
    return settings.PYMW_INTERFACE == PROJECT_INTERFACE


def computed_by_choices() -> dict[str, str]:
    """Return the choices of machines that may compute a tournament on this site, default first.

    The result maps `ComputedBy` values to descriptions. It is empty if only this server computes
    jobs.
    """
    if uses_external_project():  # code leaves the server only if an instructor has read the warning
        return {
            one: COMPUTED_BY_DESCRIPTIONS[one] for one in (ComputedBy.SERVER, ComputedBy.PROJECT)
        }
    if uses_volunteers():
        return {
            one: text for one, text in COMPUTED_BY_DESCRIPTIONS.items() if one != ComputedBy.PROJECT
        }
    return {}


def effective_computed_by(tournament: Tournament) -> ComputedBy:
    """Return which machines actually compute the tournament under the current settings.

    The answer is this server if the backend is not `wasm`, or if the site does not offer the
    tournament's `computed_by` value.
    """
    if tournament.backend == Backend.WASM and tournament.computed_by in computed_by_choices():
        return ComputedBy(tournament.computed_by)
    return ComputedBy.SERVER


def computed_by_alternatives(tournament: Tournament) -> list[ComputedBy]:
    """Return the machines that an instructor can hand the tournament's remaining jobs to."""
    if tournament.has_ended or tournament.backend != Backend.WASM:
        return []
    offered = (ComputedBy.SERVER, ComputedBy.VOLUNTEERS)
    return [
        one
        for one in offered
        if one in computed_by_choices() and one != effective_computed_by(tournament)
    ]


END_LABELS = {
    "returned": "enough food was collected",
    "length": "move limit reached",
    "fault": "decided by forfeit",
    "void": "void (neither team could be loaded)",
}
FAULT_LABELS = {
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


def fault_label(kind: str) -> str:
    """Return a phrase for a kind of fault, such as "crashed", worded to follow a team's name."""
    return FAULT_LABELS.get(kind, kind.replace("_", " "))


def end_label(end: str) -> str:
    return END_LABELS.get(end, end)


def format_duration(seconds: float) -> str:
    """Format a duration in a suitable unit, such as "40 s", "6 min" or "2 h 10 min"."""
    if seconds < 90:
        return f"{max(1, round(seconds))} s"
    minutes = round(seconds / 60)
    if minutes < 90:
        return f"{minutes} min"
    hours, minutes = divmod(round(minutes / 10) * 10, 60)
    return f"{hours} h {minutes} min" if minutes else f"{hours} h"


def format_estimate(estimate: Estimate | None) -> str:
    """Format an estimate as "about 6 min ± 1 min". Return "" if there is no estimate."""
    if estimate is None or estimate.seconds <= 0:
        return ""
    text = f"about {format_duration(estimate.seconds)}"
    if estimate.spread >= 1 and estimate.spread >= estimate.seconds / 20:
        text += f" ± {format_duration(estimate.spread)}"
    return text
