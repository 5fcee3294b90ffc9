"""The standings and the cross-table as HTML, for a tournament's pages and its live feed.

While a tournament is live, each process renders a table once for all visitors. The visitor's own
team is highlighted afterwards, so that the cached HTML is the same for everyone.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from django.http import QueryDict
from django.template.loader import render_to_string
from django.utils.safestring import SafeString, mark_safe

from tournament.domain.permissions import Resource, allowed, course_access, may_see_members
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import EntryState
from tournament.results.exports.people import participants
from tournament.results.ratings.selectors import plausible_ranks
from tournament.results.standings.caching import cached_while_live
from tournament.results.standings.knockout import Knockout
from tournament.results.standings.selectors import StandingsLine, standings, tables
from tournament.web.standings.bracket import bracket_context
from tournament.web.standings.cross_table import Block, blocks, cross_table, format_rows
from tournament.web.standings.podium import tournament_podium
from tournament.web.standings.standings_rows import StandingsRow, site_row
from tournament.web.standings.standings_table import site_table

if TYPE_CHECKING:
    from tournament.domain.permissions import Person


def standings_table(tournament: Tournament, user: Person | None) -> str:
    """Return the HTML of the standings, or of a knockout's bracket.

    Once the tournament has ended, each team's row names the members that `user` may see. No members
    are named if `user` is None or on the staff. Staff find the names on the teams tab.
    """

    if tournament.is_knockout:
        return _bracket(tournament)

    def make() -> str:
        has_names = user and tournament.has_ended and not _is_staff(user, tournament)
        entered = participants(tournament) if has_names else {}
        people = {
            entry: members
            for entry, members in entered.items()
            if user and may_see_members(user, members[0].entry.team)
        }
        found = tables(tournament)
        luck = plausible_ranks(tournament, (line for lines in found.values() for line in lines))

        def row(line: StandingsLine) -> StandingsRow:
            key = line.entry.pk
            return site_row(line, tournament.system, people.get(key, ()), luck.get(key))

        context = {
            "tournament": tournament,
            "podium": tournament_podium(tournament, found),
            "has_luck": bool(luck),
            "tables": [site_table(title, [*map(row, lines)]) for title, lines in found.items()],
            "late": {
                one.entry: None for part in found.values() for one in part if one.entry.secret
            },
        }
        return render_to_string("tournaments/_standings.html", context)

    return cached_while_live(tournament, "standings", make)


def _bracket(tournament: Tournament) -> str:
    """Render the bracket without caching, because revealing a result would not clear the cache."""
    knockout = Knockout.of(tournament, with_revealed=True)
    context = {
        "tournament": tournament,
        "podium": tournament_podium(tournament, {} if tournament.cutoff else tables(tournament)),
        "bracket": bracket_context(knockout) if knockout.entries else None,
        "late": [entry for entry in knockout.entries.values() if entry.secret],
    }
    return render_to_string("tournaments/_standings.html", context)


def _is_staff(user: Person, tournament: Tournament) -> bool:
    return allowed(user, Resource.STAFF, course_access(user)[tournament.course_id].course)


def crosstable(tournament: Tournament, row_block: int, column_block: int) -> str:
    """Return one page of the cross-table. The arguments index blocks of teams in rank order."""

    def make() -> str:
        return render_crosstable(tournament, standings(tournament), row_block, column_block)

    return cached_while_live(tournament, f"crosstable-{row_block}-{column_block}", make)


def render_crosstable(
    tournament: Tournament, lines: list[StandingsLine], row_block: int, column_block: int
) -> str:
    table = cross_table(tournament, lines, row_block=row_block, column_block=column_block)
    context = {
        "tournament": tournament,
        "columns": table.columns,
        "rows": format_rows(table),
        "row_block": row_block,
        "column_block": column_block,
    }
    return render_to_string("tournaments/_crosstable.html", context)


def blocks_of(tournament: Tournament) -> tuple[list[Block], list[Block]]:
    """Return the blocks into which the cross-table's rows and its columns are split."""
    active = tournament.entries.filter(state=EntryState.ACTIVE)
    teams = active.count()
    if tournament.system != System.BASELINES:
        return blocks(teams), blocks(teams)
    baselines = active.filter(team__is_baseline=True).count()
    return blocks(teams - baselines), blocks(baselines)


def requested_blocks(query: QueryDict) -> tuple[int, int]:
    """Return the indexes in the query parameters `rows` and `columns`, or 0 for an invalid one."""
    texts = (query.get(name, "") for name in ("rows", "columns"))
    rows, columns = (int(t) if t.isascii() and t.isdigit() and len(t) < 4 else 0 for t in texts)
    return rows, columns


def nearest_blocks(
    wanted: tuple[int, int], available: tuple[list[Block], list[Block]]
) -> tuple[int, int]:
    """Return the indexes of the row and column blocks that exist and are closest to `wanted`."""
    last_row, last_column = (max(0, len(one) - 1) for one in available)
    return min(wanted[0], last_row), min(wanted[1], last_column)


def highlight_team(table: str, team: int | None) -> SafeString:
    own = f'data-team="{team}"'
    return mark_safe(table.replace(own, f'{own} class="is-own"'))  # noqa: S308 - from a template
