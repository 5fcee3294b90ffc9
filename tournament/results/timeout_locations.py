"""Adding to a team's match log, when it is read, the source line at which its agent timed out.

A stored log never changes, so a line that is found later is stored in the match's `Fault` row.
"""

from __future__ import annotations

from collections.abc import Iterable

from pacman_engine.match.log import LogDoc
from pacman_engine.teams.diagnosis.timeout_location import Location, with_location
from tournament.domain.tournaments.models import Entry, Fault


def timeout_location(faults: Iterable[Fault], entry: Entry) -> Location | None:
    """Return the location of the team's timeout among the `faults` of one match, if it is known."""
    return next((fault.location for fault in faults if fault.entry_id == entry.pk), None)


def log_with_location(log: LogDoc, location: Location | None) -> LogDoc:
    """Return a team's match log with the source line `location`, if any, added to its fault."""
    if not (location and log["fault"]):
        return log
    return {**log, "fault": with_location(log["fault"], location)}
