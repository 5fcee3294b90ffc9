"""The confirmation for removing or reinstating a team, if that changes other teams' marks."""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

from tournament.classroom.grades.comparison.regrade import FINAL_GRADES_KEPT
from tournament.classroom.grades.comparison.removal import ColumnEffect, Effect, RunChange
from tournament.classroom.marks.text import plain
from tournament.core.plurals import counted, listed
from tournament.domain.tournaments.models import Entry
from tournament.domain.tournaments.states import EntryState

MAX_ROWS = 100  # keeps the page under 150 kB
_VERBS = {
    EntryState.ACTIVE: "Reinstate",
    EntryState.WITHDRAWN: "Withdraw",
    EntryState.DISQUALIFIED: "Disqualify",
}


class ColumnCard(NamedTuple):
    title: str
    rows: list[tuple[str, list[str]]]
    notes: list[str]


@dataclass(frozen=True)
class RemovalPreview:
    """`state` is the one that the entry would get. `posted` has the values to post again."""

    entry: Entry
    state: EntryState
    all_runs: bool
    effect: Effect
    posted: dict[str, str]

    @property
    def verb(self) -> str:
        return _VERBS[self.state]

    @property
    def title(self) -> str:
        run = self.entry.tournament
        where = f"all runs of {run.series}" if self.all_runs else run.name
        preposition = "in" if self.state == EntryState.ACTIVE else "from"
        return f"{self.verb} {self.entry.team.name} {preposition} {where}?"

    @property
    def button_class(self) -> str:
        return "button-main" if self.state == EntryState.ACTIVE else "button-bad"

    @property
    def warning(self) -> str:
        if not (names := self.effect.reopened):
            return ""
        return (
            f"Pairings may be added to {listed(names)}. Their results can change any team's marks."
        )

    @property
    def cards(self) -> list[ColumnCard]:
        columns = self.effect.columns
        return [_card(one, MAX_ROWS // len(columns)) for one in columns]


def _card(column: ColumnEffect, limit: int) -> ColumnCard:
    rows = [(team, list(map(_change, changes))) for team, changes in column.teams[:limit]]
    notes = []
    if rest := column.teams[limit:]:
        notes.append(f"The marks of {counted(len(rest), 'more team')} change too.")
    if column.kept:
        notes.append(f"{FINAL_GRADES_KEPT} Kept: {listed(column.kept, limit)}.")
    return ColumnCard(f"{column.name}: marks out of {plain(column.most)}", rows, notes)


def _change(change: RunChange) -> str:
    marks = f"{plain(change.before)} → {plain(change.after)}"
    return f"{change.day:%-d %b}: {marks}" if change.day else marks
