"""The columns of a tournament's standings, for the site and for the static report.

`COLUMNS` gives both the headings and the cells, which `tournaments/_standings_rows.html` renders.
Cells contain text, because templates render text much faster than numbers.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from tournament.results.standings.scoring import BY_PAIRINGS
from tournament.web.common.table_columns import Column
from tournament.web.common.templatetags.components import signed
from tournament.web.standings.result_text import likely_ranks_text
from tournament.web.standings.standings_rows import StandingsRow

_DASH = "\N{EN DASH}"


@dataclass(frozen=True)
class Cell:
    """A cell. `markup` selects its HTML in the template, and `note` is small text after `text`."""

    markup: Literal["number", "rank", "team", "points", "rating", "interval", "annotated", "blank"]
    text: str = ""
    note: str = ""
    sort_key: str = ""


@dataclass(frozen=True, kw_only=True)
class StandingsColumn(Column):
    """A standings column. It is blank for removed teams unless `applies_to_removed` is set."""

    cell: Callable[[StandingsRow], Cell]
    applies_to_removed: bool = False
    is_on_site: bool = True
    is_in_report: bool = True


def _rank(row: StandingsRow) -> Cell:
    note = likely_ranks_text(*row.likely_ranks) if row.likely_ranks else ""
    return Cell("rank", str(row.line.rank or _DASH), note)


def _points(row: StandingsRow) -> Cell:
    line = row.line
    opponents = line.scoring.text(line.opponents) if line.opponents else ""
    return Cell("points", line.points_text, opponents)


def _played(row: StandingsRow) -> Cell:
    record = row.line.record
    if not record.void:
        return _number(record.played)
    return Cell("annotated", str(record.played), f"{record.void} void")


def _rating(row: StandingsRow) -> Cell:
    return Cell("rating", sort_key=str(row.rating.points) if row.rating else "")


def _number(value: int | str) -> Cell:
    return Cell("number", str(value))


COLUMNS = (
    StandingsColumn("Rank", "num", cell=_rank, applies_to_removed=True),
    StandingsColumn("Team", cell=lambda _: Cell("team"), applies_to_removed=True),
    StandingsColumn("Points", "num", cell=_points),
    StandingsColumn("Pairings", "num", cell=_played, is_in_report=False),
    StandingsColumn("Rating", "num", cell=_rating, is_on_site=False),
    StandingsColumn("95% interval", "axis", cell=lambda _: Cell("interval"), is_on_site=False),
    StandingsColumn("Won", "num", cell=lambda row: _number(row.line.record.won)),
    StandingsColumn("Drawn", "num", cell=lambda row: _number(row.line.record.drawn)),
    StandingsColumn("Lost", "num", cell=lambda row: _number(row.line.record.lost)),
    StandingsColumn("Score", "num", cell=lambda row: _number(signed(row.line.tally.score))),
    StandingsColumn("Forfeits", "num", cell=lambda row: _number(row.line.faults)),
)


@dataclass(frozen=True)
class StandingsTable:
    """The standings, or a part of them with a `title`, such as a group."""

    title: str
    rows: Sequence[StandingsRow]
    columns: Sequence[StandingsColumn]
    blank: Cell

    @property
    def rows_with_cells(self) -> Iterator[tuple[StandingsRow, list[Cell]]]:
        for row in self.rows:
            is_active = row.line.entry.is_active
            cells = [
                column.cell(row) if is_active or column.applies_to_removed else self.blank
                for column in self.columns
            ]
            yield row, cells


def _columns(rows: Sequence[StandingsRow]) -> list[StandingsColumn]:
    """Return `COLUMNS`, with the points and played columns named after the scoring system."""
    scoring = rows[0].line.scoring if rows else BY_PAIRINGS
    names: dict[object, str] = {_points: scoring.heading, _played: scoring.unit.capitalize()}
    return [replace(one, name=names.get(one.cell, one.name)) for one in COLUMNS]


def site_table(title: str, rows: Sequence[StandingsRow]) -> StandingsTable:
    columns = [column for column in _columns(rows) if column.is_on_site]
    return StandingsTable(title, rows, columns, Cell("blank", sort_key="-999"))


def report_table(title: str, rows: Sequence[StandingsRow]) -> StandingsTable:
    columns = [column for column in _columns(rows) if column.is_in_report]
    return StandingsTable(title, rows, columns, Cell("blank"))
