"""The text of the season table's cells and column headings."""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from pacman_engine.match.text import ordinal
from tournament.classroom.grades.results.run_results import Results, TeamResult
from tournament.classroom.series.season import Run
from tournament.domain.tournaments.states import EntryState, TournamentState

NONE = "\N{EN DASH}"
_REMOVED = {one.value: one.label.lower() for one in EntryState if one != EntryState.ACTIVE}


class Cell(NamedTuple):
    """A cell. `notes` are (word, CSS class) pairs, and `label` spells out a symbol in `text`."""

    text: str = ""
    notes: tuple[tuple[str, str], ...] = ()
    label: str = ""


_UPCOMING = Cell("·", label="Upcoming")


def marks_text(marks: Decimal, *, has_decimals: bool) -> str:
    """Format marks. Pass `has_decimals` if any in the table have decimals, so that they align."""
    return f"{marks:.2f}" if has_decimals or marks % 1 else f"{marks:.0f}"


@dataclass(frozen=True)
class Column:
    """One run's column in the season table. `results` is None if the visitor may see none.

    `extended` has a note for each team with extra time that the visitor is allowed to know about.
    `grading_note` says that the run is not graded, or is graded differently from the previous run.
    """

    run: Run
    results: Results | None
    extended: dict[int, str]
    is_next: bool
    has_menu: bool
    grading_note: str = ""
    has_decimals: bool = False

    @cached_property
    def is_hidden(self) -> bool:
        return self.run.started is not None and self.run.started.withholds

    @property
    def status(self) -> str:
        """The label below the date, such as "Next". For staff, "Playing" overrides "Hidden"."""
        started = self.run.started
        if self.run.is_cancelled:
            return "Cancelled"
        if started is None:
            return "Next" if self.is_next else ""
        if started.is_live and self.results is not None:
            return "Paused" if started.state == TournamentState.PAUSED else "Playing"
        return "Hidden" if self.is_hidden else ""

    @property
    def css_class(self) -> str:
        return "is-hidden" if self.is_hidden else "is-ahead" if self.run.is_upcoming else ""

    def cell(self, team: int, *, shows_lateness: bool) -> Cell:
        extra = ((self.extended[team], ""),) if team in self.extended else ()
        if self.results is None:
            if self.is_hidden:
                return Cell("", extra or (("hidden", ""),))
            return Cell("", extra) if extra or self.run.is_cancelled else _UPCOMING
        result = self.results.get(team)
        if result is None:
            return Cell(NONE, extra, "" if extra else "Did not play")
        if result.state in _REMOVED:
            return Cell(self._value(result), ((_REMOVED[result.state], "tone-bad"),))
        notes = {
            ("crashed", "tone-bad"): result.has_crashed,
            ("late", "tone-warn"): shows_lateness and result.days_late,
        }
        shown = (*(note for note, applies in notes.items() if applies), *extra)
        if result.rank is None:
            return Cell("…", shown, "" if shown else "Playing")
        return Cell(self._value(result) or NONE, shown)

    def marks_text(self, marks: Decimal) -> str:
        return marks_text(marks, has_decimals=self.has_decimals)

    def _value(self, result: TeamResult) -> str:
        if result.marks is not None:
            return self.marks_text(result.marks)
        return ordinal(result.rank) if result.rank else ""
