"""The errors that a team's private page starts with."""

from __future__ import annotations

import json
from typing import NamedTuple

from pacman_engine.match_log import log_for_display
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.core.sanitize import plain_document
from tournament.domain.tournaments.models import Entry, Fault, Match
from tournament.results.fault_groups import LoggedFault, cause_of_row, group_by_cause
from tournament.results.forfeits import MAX_ERRORS_SHOWN
from tournament.results.timeout_locations import log_with_location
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
            _details(same[0], matches[same[0]]),
            same[0].place,
            f"This error ended {counted(len(same), 'match', 'matches')}",
        )
        for same in group_by_cause(matches, cause_of_row)[:MAX_ERRORS_SHOWN]
    ]


def _details(fault: Fault, match: Match) -> LoggedFault:
    """Return the error from the team's log, or only its kind and move if the log is missing."""
    brief = {"kind": fault.kind, "move": fault.move}
    try:
        log = json.loads(store.get(match.job.logs_of(fault.entry_id)))[match.number - 1]
    except (store.Missing, IndexError):
        return brief
    return plain_document(log_for_display(log_with_location(log, fault.location))["fault"]) or brief
