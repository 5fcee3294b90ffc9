"""A tournament's standings as a plain-text table for the terminal."""

from __future__ import annotations

import unicodedata
from collections.abc import Mapping

from tournament.domain.tournaments.models import Tournament
from tournament.results.standings.selectors import StandingsLine, standings

_HEADINGS = ("rank", "team", "points", "won", "drawn", "lost", "score", "forfeits")
_TEAM_COLUMN = _HEADINGS.index("team")


def format_standings(
    tournament: Tournament, previous_ranks: Mapping[int, int] | None = None
) -> str:
    """Return the final standings as a table with a title.

    `previous_ranks` maps team IDs to their ranks in an earlier tournament. If it is given, an extra
    column shows how each rank has changed.
    """
    lines = standings(tournament)
    rows = [list(_HEADINGS), *map(_cells, lines)]
    if previous_ranks is not None:
        changes = ["change", *(_change(line, previous_ranks) for line in lines)]
        rows = [[*row, change] for row, change in zip(rows, changes, strict=True)]
    widths = [max(map(_width, column)) for column in zip(*rows, strict=True)]
    table = [_format_row(row, widths) for row in rows]
    return "\n".join([f"{tournament.name}, final standings", *table])


def _cells(line: StandingsLine) -> list[str]:
    team, tally = line.entry.team, line.tally
    name = f"{team.name} (baseline)" if team.is_baseline else team.name
    numbers = (tally.points, tally.won, tally.drawn, tally.lost, f"{tally.score:+}", line.faults)
    return [str(line.rank or "-"), name, *map(str, numbers)]


def _change(line: StandingsLine, previous_ranks: Mapping[int, int]) -> str:
    if not line.rank:
        return ""
    if line.entry.team_id not in previous_ranks:
        return "new"
    gained = previous_ranks[line.entry.team_id] - line.rank
    return f"{'up' if gained > 0 else 'down'} {abs(gained)}" if gained else ""


def _format_row(cells: list[str], widths: list[int]) -> str:
    padding = [" " * (width - _width(cell)) for cell, width in zip(cells, widths, strict=True)]
    return "  ".join(
        cell + spaces if column == _TEAM_COLUMN else spaces + cell
        for column, (cell, spaces) in enumerate(zip(cells, padding, strict=True))
    ).rstrip()


def _width(text: str) -> int:
    """Return the number of terminal columns that `text` occupies."""
    visible = [char for char in text if not unicodedata.combining(char)]
    return sum(2 if unicodedata.east_asian_width(char) in "WF" else 1 for char in visible)
