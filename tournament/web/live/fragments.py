"""The HTML fragments of a live feed. `static/js/live-feed.js` matches them to the page by ID."""

from __future__ import annotations

from functools import cached_property
from typing import NamedTuple

from django.http import HttpRequest, QueryDict
from django.template.loader import render_to_string

from tournament.domain.courses.models import AnyCourse
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.progress import live_strip
from tournament.results.standings.selectors import StandingsLine, standings
from tournament.web.standings.cross_table import axes, blocks
from tournament.web.tournaments.frame import header_context, public_header_context
from tournament.web.tournaments.views import cached_tables


class TableChoice(NamedTuple):
    """The table that a tournament's tab shows. `name` is the ID of its element, or "" for none.

    The name "revealed" stands for the standings as students see them, even on a page for staff.
    """

    name: str = ""
    rows: int = 0
    columns: int = 0

    @classmethod
    def of(cls, query: QueryDict) -> TableChoice:
        name = query.get("table")
        if name == "crosstable":
            return cls(name, *cached_tables.requested_blocks(query))
        return cls(name) if name in ("standings", "revealed") else cls()


class Parts(NamedTuple):
    strip: str = ""
    header: str = ""
    table: str = ""


def strip(course: AnyCourse) -> str:
    """Render the banner of the course's running tournament, or return "" if none is running."""
    found = live_strip(course)
    return render_to_string("components/live_strip.html", {"strip": found}) if found else ""


class SpectatorFeeds:
    """The feeds of one tournament, which share its header and its ranking.

    They are rendered without a request, so they cannot depend on the visitor.
    """

    def __init__(self, tournament: Tournament) -> None:
        self._tournament = tournament
        context = public_header_context(tournament)
        self._header = render_to_string("tournaments/_progress.html", context)
        self._strip = strip(tournament.course_id)

    def parts(self, table: TableChoice) -> Parts:
        return Parts(self._strip, self._header, self._table(table) if table.name else "")

    def _table(self, table: TableChoice) -> str:
        tournament = self._tournament
        is_standings = table.name != "crosstable"
        if tournament.is_hidden and not (tournament.is_knockout and is_standings):
            context = {"tournament": tournament, "id": table.name}
            return render_to_string("tournaments/_hidden_table.html", context)
        if is_standings:
            return cached_tables.standings_table(tournament, None)
        in_rows, in_columns = axes(tournament, self._lines)
        available = blocks(len(in_rows)), blocks(len(in_columns))
        rows, columns = cached_tables.nearest_blocks((table.rows, table.columns), available)
        return cached_tables.render_crosstable(tournament, self._lines, rows, columns)

    @cached_property
    def _lines(self) -> list[StandingsLine]:
        return standings(self._tournament)


def header_for(request: HttpRequest, tournament: Tournament) -> str:
    """Render the tournament's header for one visitor, with the to-do items of an instructor."""
    context = header_context(request, tournament)
    return render_to_string("tournaments/_progress.html", context, request)


def table_for(request: HttpRequest, tournament: Tournament, table: TableChoice) -> str:
    """Render a table for one visitor. The caller must have checked that they may see results."""
    if table.name == "standings":
        return cached_tables.standings_table(tournament, request.user)
    if table.name == "revealed":
        return cached_tables.standings_table(tournament.in_public(), request.user)
    if table.name == "crosstable":
        available = cached_tables.blocks_of(tournament)
        rows, columns = cached_tables.nearest_blocks((table.rows, table.columns), available)
        return cached_tables.crosstable(tournament, rows, columns)
    return ""
