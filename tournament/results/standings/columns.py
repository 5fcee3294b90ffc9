"""The columns of standings, from which pages, exports, the API and the terminal's table follow."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from tournament.core.exact_numbers import to_plain
from tournament.domain.tournaments.states import EntryState
from tournament.results.standings.scoring import Scored, Scoring
from tournament.results.standings.selectors import StandingsLine


@dataclass(frozen=True)
class Display[Line]:
    """A column as people see it, on a page or in a terminal.

    Its `value` may differ from the exported one: "Won" counts whatever the scoring counts.
    """

    heading: str | Callable[[Scoring], str]
    value: Callable[[Line], int | str]
    is_signed: bool = False
    is_essential: bool = True  # False if a table that is short of space leaves it out

    def heading_for(self, scoring: Scoring) -> str:
        return self.heading if isinstance(self.heading, str) else self.heading(scoring)


@dataclass(frozen=True)
class Column[Line]:
    """A column of the exports and a field of the API. Only those with a `display` are on pages.

    `kind` is the type of `value`, and `description` is for the API's reference. `api_name` is set
    only if it differs from `name`.
    """

    name: str
    kind: Any
    value: Callable[[Line], Any]
    display: Display[Line] | None = None
    api_name: str = ""
    description: str | None = None
    is_by_matches: bool = False  # True if standings by pairings leave it out

    def applies_to(self, scoring: Scoring) -> bool:
        return not (self.is_by_matches and scoring.counts_pairings)


_BY_MATCHES = "Null if the tournament is ranked by pairings."

RANK = Column[StandingsLine](
    "rank",
    int | None,
    lambda line: line.rank or None,
    Display("Rank", lambda line: line.rank or "-"),
    description="Null for a baseline, and unless the team is `active`.",
)
TEAM = Column[StandingsLine](
    "team",
    str,
    lambda line: line.entry.team.name,
    Display("Team", lambda line: line.entry.team.name),
)
POINTS = Column[Scored](
    "points",
    float,
    lambda line: to_plain(line.points),
    Display(lambda scoring: scoring.heading, lambda line: line.points_text),
    api_name="exact_points",
    description="The points, or the average score if that ranks teams.",
)
PLAYED = Column[Scored](
    "jobs",
    int,
    lambda line: line.tally.jobs,
    Display(
        lambda scoring: scoring.unit.capitalize(),
        lambda line: line.record.played,
        is_essential=False,
    ),
    api_name="pairings",
)
TOTALS: tuple[Column[Scored], ...] = (
    POINTS,
    PLAYED,
    Column("won", int, lambda line: line.tally.won, Display("Won", lambda line: line.record.won)),
    Column(
        "drawn",
        int,
        lambda line: line.tally.drawn,
        Display("Drawn", lambda line: line.record.drawn),
    ),
    Column(
        "lost", int, lambda line: line.tally.lost, Display("Lost", lambda line: line.record.lost)
    ),
    Column(
        "void",
        int,
        lambda line: line.tally.void,
        description="Pairings without points, because neither team's code loaded.",
    ),
    Column("matches_won", int, lambda line: line.tally.matches_won),
    Column("matches_lost", int, lambda line: line.tally.matches_lost),
    Column(
        "score_difference",
        int,
        lambda line: line.tally.score,
        Display("Score", lambda line: line.tally.score, is_signed=True),
    ),
)
"""The columns of a team's results, which the leaderboard and a group's table have too."""

STANDINGS: tuple[Column[StandingsLine], ...] = (
    RANK,
    TEAM,
    Column(
        "version",
        int,
        lambda line: line.entry.agent.version,
        description="The version of the submission that plays.",
    ),
    Column(
        "state",
        EntryState,
        lambda line: line.entry.state,
        description="A team's pairings count only while it is `active`.",
    ),
    *TOTALS,
    Column(
        "faults",
        int,
        lambda line: line.faults,
        Display("Forfeits", lambda line: line.faults),
        api_name="forfeits",
    ),
    Column("baseline", bool, lambda line: line.entry.team.is_baseline, api_name="is_baseline"),
    Column(
        "matches", int, lambda line: line.record.played, description=_BY_MATCHES, is_by_matches=True
    ),
    Column(
        "matches_drawn",
        int,
        lambda line: line.record.drawn,
        description=_BY_MATCHES,
        is_by_matches=True,
    ),
)


def displayed_columns(*, is_brief: bool) -> dict[str, Display[StandingsLine]]:
    """Return the columns that people see, keyed by name. A brief table has the essential ones."""
    return {
        one.name: one.display
        for one in STANDINGS
        if one.display and (one.display.is_essential or not is_brief)
    }
