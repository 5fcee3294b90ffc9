"""One team's results, formatted for its public page and for its private folder.

The rows are dictionaries of text, which templates render much faster than models and numbers.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypedDict

from django.utils.text import capfirst

from tournament.domain.tournaments.labels import fault_label
from tournament.domain.tournaments.models import Entry, Fault, Job, Match, Ruling
from tournament.domain.tournaments.rulings import TeamResult, result_for
from tournament.domain.tournaments.states import JobState
from tournament.results.standings.selectors import StandingsLine
from tournament.web.standings.cross_table import OUTCOME_MARKS, STATE_LABELS, cell_of, format_cell
from tournament.web.standings.result_text import record_text
from tournament.web.standings.team_pairings import REPORT_COLUMNS
from tournament.web.static_report.contents import Contents, Pairing
from tournament.web.tournaments.scoring_notes import scoring_note

_RESULT_LABELS = {"won": "Won by {}", "drawn": "Draw", "lost": "Lost by {}", "void": "Void"}


class MatchCell(TypedDict):
    """One match. `url` opens the viewer, and `replay` is its file. Both may be empty."""

    result: str
    side: str
    place: str
    note: str
    url: str
    replay: str


class PairingRow(TypedDict):
    """A pairing's row. `log` is set only on the private page, the other URLs on the public one."""

    opponent: str
    details: str
    note: str
    outcome: str
    mark: str
    score: str
    label: str
    matches: list[MatchCell]
    opponent_url: str
    url: str
    gif: str
    still: str
    gif_note: str
    log: str


AddLinks = Callable[[PairingRow, Pairing, Entry], None]
"""A function that adds URLs to a row, given the row's pairing and the opponent."""


def team_context(contents: Contents, line: StandingsLine, add_links: AddLinks) -> dict[str, Any]:
    pairings = contents.pairings_of[line.entry.pk]
    rows = []
    has_rounds = len({one.job.round for one in pairings}) > 1
    for pairing in pairings:
        opponent = pairing.job.opponent_of(line.entry.pk)
        row = _pairing_row(pairing, line.entry, opponent, has_rounds=has_rounds)
        add_links(row, pairing, opponent)
        rows.append(row)
    return {
        "team": line.entry.team,
        "line": line,
        "record": record_text(line.record),
        "ranked_teams": sum(bool(one.rank) for one in contents.lines),
        "pairing_columns": REPORT_COLUMNS,
        "pairings": rows,
    }


def pairing_note(job: Job) -> str:
    """Return the reason why a pairing does not count for both teams, or "" if it does."""
    if job.annulled:
        return "Annulled: this pairing does not count."
    if not job.counts:
        return "Not counted: one of the teams was removed."
    if job.state != JobState.DONE:
        return f"No result: {STATE_LABELS[job.state]}."
    return scoring_note(job)


def match_result(match: Match, result: TeamResult) -> str:
    """Describe a match as it was played, from one side's point of view, as in "Won by 7"."""
    margin = "forfeit" if match.end == "fault" else abs(match.score)
    return _RESULT_LABELS[result.as_played].format(margin)


def _pairing_row(pairing: Pairing, own: Entry, opponent: Entry, *, has_rounds: bool) -> PairingRow:
    job = pairing.job
    cell = cell_of(job, first=job.first_id == own.pk)
    shown = format_cell(cell, own.team.name, opponent.team.name, job_url=lambda _: "")
    outcome = shown.outcome if job.counts and job.counts_for(own.pk) else "cancelled"
    details = [f"Round {job.round}"] * has_rounds + ["Baseline"] * opponent.team.is_baseline
    return {
        "opponent": opponent.team.name,
        "details": " · ".join(details),
        "note": pairing_note(job),
        "outcome": outcome,
        "mark": OUTCOME_MARKS[outcome],
        "score": shown.score,
        "label": shown.label,
        "matches": [_match_cell(pairing, match, own) for match in pairing.matches],
        "opponent_url": "",
        "url": "",
        "gif": "",
        "still": "",
        "gif_note": "",
        "log": "",
    }


def _fault_note(fault: Fault, side: str) -> str:
    text = fault_label(fault.kind) + (f" at move {fault.move}" if fault.move else "")
    return str(capfirst(text)) if fault.side == side else f"Opponent {text}"


def _match_cell(pairing: Pairing, match: Match, own: Entry) -> MatchCell:
    result = result_for(match, own)
    notes = [_fault_note(fault, result.side) for fault in pairing.faults[match.pk]]
    if match.ruling != Ruling.STANDS:
        notes.append(f"Ruling: {match.ruling_words()}")
    return {
        "result": match_result(match, result),
        "side": result.side,
        "place": f"{result.side} on {match.layout_name}",
        "note": ". ".join(notes),
        "url": "",
        "replay": "",
    }
