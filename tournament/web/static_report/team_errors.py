"""The errors that a team's private page starts with."""

from __future__ import annotations

from typing import NamedTuple

from tournament.core.plurals import counted
from tournament.domain.tournaments.models import Entry
from tournament.results.fault_groups import LoggedFault, cause_of_row, group_by_cause
from tournament.results.forfeits import MAX_ERRORS_SHOWN, for_display, logged_fault
from tournament.web.static_report.contents import Contents


class TeamError(NamedTuple):
    """The parameters of `components/failure.html`."""

    fault: LoggedFault
    place: str
    cost: str


def match_errors(contents: Contents, entry: Entry) -> list[TeamError]:
    """Return the team's most frequent errors in the matches that the report shows."""
    matches = {
        fault: match
        for pairing in contents.pairings_of[entry.pk]
        for match in pairing.matches
        for fault in pairing.faults[match.pk]
        if fault.entry_id == entry.pk
    }
    return [
        TeamError(
            for_display(logged_fault(same[0], matches[same[0]])),
            same[0].place,
            f"This error ended {counted(len(same), 'match', 'matches')}",
        )
        for same in group_by_cause(matches, cause_of_row)[:MAX_ERRORS_SHOWN]
    ]
