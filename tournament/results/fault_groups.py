"""Grouping of faults (agent errors that forfeit a match) by their cause.

Pages and notifications use the groups to report each bug only once.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any, NamedTuple, TypeVar

from pacman_engine.teams.faults import FaultKind
from tournament.core.sanitize import plain_text
from tournament.domain.tournaments.models import Fault
from tournament.domain.tournaments.models.matches import MAX_PLACE

T = TypeVar("T")
LoggedFault = Mapping[str, Any]
"""An agent error as a team's match log records it, with its message and traceback."""


class Cause(NamedTuple):
    """The cause of an agent error. Errors with equal causes can probably be fixed by one change.

    `exception` is the exception's name. It is set only for crashes without a source location.
    """

    kind: str
    location: str
    exception: str = ""


def cause_of_row(fault: Fault) -> Cause:
    return Cause(fault.kind, fault.place)


def cause_of_log(fault: LoggedFault) -> Cause:
    location = source_location(fault)
    if fault["kind"] == FaultKind.CRASH and not location:
        return Cause(fault["kind"], "", fault["message"].partition(":")[0])
    return Cause(fault["kind"], location)


def source_location(fault: LoggedFault | None) -> str:
    """Return the last traceback line in the team's own files, such as "team.py line 35", or ""."""
    own = [frame for frame in fault["traceback"] if frame["own"]] if fault else []
    return plain_text(f"{own[-1]['file']} line {own[-1]['line']}")[-MAX_PLACE:] if own else ""


def group_by_cause(faults: Iterable[T], cause: Callable[[T], Cause]) -> list[list[T]]:
    """Return the faults in groups with the same cause, the largest group first.

    The order of `faults` is kept within each group and among groups of equal size.
    """
    groups: dict[Cause, list[T]] = {}
    for fault in faults:
        groups.setdefault(cause(fault), []).append(fault)
    return sorted(groups.values(), key=len, reverse=True)
