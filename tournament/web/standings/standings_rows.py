"""A team's row in a tournament's standings, on the site and in a static report."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Participant
from tournament.domain.tournaments.states import EntryState
from tournament.results.ratings.models import TeamRating
from tournament.results.standings.selectors import StandingsLine
from tournament.web.standings.rating_plots import Axis, Interval
from tournament.web.standings.result_text import record_text

_RANK_LATE_TEAMS_BY_AVERAGE = (System.ROUND_ROBIN, System.GROUPS)
_DO_NOT_COUNT = "This team\N{RIGHT SINGLE QUOTATION MARK}s pairings do not count"
_REMOVAL_NOTES: dict[str, str] = {
    EntryState.WITHDRAWN: _DO_NOT_COUNT,
    EntryState.DISQUALIFIED: _DO_NOT_COUNT,
    EntryState.UNRANKED: "This team plays only if the staff rank it",
}


@dataclass(frozen=True)
class StandingsRow:
    """A row of the standings. `record` replaces the hidden columns on a narrow screen.

    `url` is the team's page. The optional fields are filled in by `site_row` or `report_row`.
    """

    line: StandingsLine
    url: str
    record: str
    version: str = ""
    is_ranked_by_average: bool = False
    people: Sequence[Participant] = ()
    removal_note: str = ""
    likely_ranks: tuple[int, int] | None = None
    rating: TeamRating | None = None
    bar: Interval | None = None
    movement: int = 0
    is_new: bool = False


def site_row(
    line: StandingsLine,
    system: str,
    people: Sequence[Participant] = (),
    likely_ranks: tuple[int, int] | None = None,
) -> StandingsRow:
    entry, record = line.entry, record_text(line.record)
    if line.faults:
        record += f" · {line.faults}\N{NO-BREAK SPACE}forfeit{'' if line.faults == 1 else 's'}"
    return StandingsRow(
        line,
        entry.team.get_absolute_url(),
        record,
        version=f"v{entry.agent.version}",
        is_ranked_by_average=(
            entry.joined_late
            and entry.is_active
            and system in _RANK_LATE_TEAMS_BY_AVERAGE
            and not line.scoring.is_by_score
        ),
        people=people,
        removal_note=_REMOVAL_NOTES.get(entry.state, ""),
        likely_ranks=likely_ranks,
    )


def report_row(
    line: StandingsLine,
    url: str,
    rating: TeamRating | None,
    axis: Axis,
    previous_ranks: Mapping[int, int] | None,
) -> StandingsRow:
    """Return a static report's row. `previous_ranks` has the last tournament's ranks by team ID."""
    movement, is_new = 0, False
    if previous_ranks and line.rank:
        before = previous_ranks.get(line.entry.team_id)
        movement, is_new = before - line.rank if before else 0, not before
    return StandingsRow(
        line,
        url,
        record_text(line.record),
        rating=rating,
        bar=axis.interval(rating) if rating else None,
        movement=movement,
        is_new=is_new,
    )
