"""The columns of a tournament's standings, for the site and for the static report.

The columns are those of `results/standings/columns.py`. This module adds the markup of their cells,
which `tournaments/_standings_rows.html` renders, and the report's ratings.
Cells contain text, because templates render text much faster than numbers.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Literal

from tournament.results.standings.columns import (
    PLAYED,
    POINTS,
    RANK,
    TEAM,
    Display,
    displayed_columns,
)
from tournament.results.standings.scoring import BY_PAIRINGS
from tournament.results.standings.selectors import StandingsLine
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
        return Cell("number", str(record.played))
    return Cell("annotated", str(record.played), f"{record.void} void")


def _rating(row: StandingsRow) -> Cell:
    return Cell("rating", sort_key=str(row.rating.points) if row.rating else "")


def _number(display: Display[StandingsLine], row: StandingsRow) -> Cell:
    value = display.value(row.line)
    return Cell("number", signed(int(value)) if display.is_signed else str(value))


_SPECIAL_CELLS: dict[str, Callable[[StandingsRow], Cell]] = {
    RANK.name: _rank,
    TEAM.name: lambda _: Cell("team"),
    POINTS.name: _points,
    PLAYED.name: _played,
}
"""The cells that are more than a number, keyed by the column's name."""
_RATING_COLUMNS = (
    StandingsColumn("Rating", "num", cell=_rating),
    StandingsColumn("95% interval", "axis", cell=lambda _: Cell("interval")),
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


def _columns(rows: Sequence[StandingsRow], *, with_ratings: bool) -> Iterator[StandingsColumn]:
    """Yield the columns. Ratings follow the points, and displace the inessential columns."""
    scoring = rows[0].line.scoring if rows else BY_PAIRINGS
    for name, display in displayed_columns(is_brief=with_ratings).items():
        yield StandingsColumn(
            display.heading_for(scoring),
            "text" if name == TEAM.name else "num",
            cell=_SPECIAL_CELLS.get(name, partial(_number, display)),
            applies_to_removed=name in (RANK.name, TEAM.name),
        )
        if with_ratings and name == POINTS.name:
            yield from _RATING_COLUMNS


def site_table(title: str, rows: Sequence[StandingsRow]) -> StandingsTable:
    columns = list(_columns(rows, with_ratings=False))
    return StandingsTable(title, rows, columns, Cell("blank", sort_key="-999"))


def report_table(title: str, rows: Sequence[StandingsRow]) -> StandingsTable:
    return StandingsTable(title, rows, list(_columns(rows, with_ratings=True)), Cell("blank"))
