"""Endpoints for standings, brackets and ratings."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import datetime
from functools import partial
from typing import Any

from django.http import HttpRequest
from ninja import Field, Query, Router, Schema
from pydantic import create_model

from tournament.domain.permissions import Resource
from tournament.domain.tournaments.bracket import DecidedBy
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.results.exports.leaderboard import LEADERBOARD_COLUMNS
from tournament.results.exports.rows import Row, row_of
from tournament.results.exports.tables import bracket_columns
from tournament.results.ratings.leaderboard import LeaderboardLine, leaderboard
from tournament.results.ratings.selectors import plausible_ranks
from tournament.results.standings.caching import cached_while_live
from tournament.results.standings.columns import STANDINGS, TOTALS, Column
from tournament.results.standings.knockout import Knockout
from tournament.results.standings.scoring import Scored
from tournament.results.standings.selectors import stage_tables, standings
from tournament.web.api.access import BearerToken
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import TeamReference, TournamentReference
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.tournament_lookups import get_tournament, get_tournament_with_results

router = Router(tags=["Results"])
_RATING_KEYS_BY_COLUMN = {"points_per_job": "points_per_pairing", "baseline": "is_baseline"}
"""The API's names for the leaderboard's own columns, where they differ from the export's."""
_TEAM_KEYS = ("upper", "lower", "winner")
_LIKELY = "With 95% confidence, the team's true rank is from `likely_best` to `likely_worst`."


def _schema_of(name: str, columns: Sequence[Column[Any]], base: type[Schema]) -> type[Schema]:
    """Return a subclass of `base` with a field for each column."""
    fields: dict[str, Any] = {
        _key(one): (one.kind | None, Field(None, description=one.description))
        if one.is_by_matches
        else (one.kind, Field(description=one.description))
        for one in columns
    }
    return create_model(name, __base__=base, **fields)


def _key(column: Column[Any]) -> str:
    return column.api_name or column.name


class PairingTotals(_schema_of("TotalsColumns", TOTALS, Schema)):  # type: ignore[misc]
    """A team's results. `won`, `drawn`, `lost` and `void` count pairings of three matches."""

    points: int = Field(description="`exact_points`, rounded to a whole number.")


class StageTotals(PairingTotals):
    """A team's results in its group or in the final."""

    name: str = Field(description="`Final`, or a group's name such as `Group 1`.")
    position: int = Field(description="The team's row in the table of this stage, from 1.")


class StandingsRow(_schema_of("StandingsColumns", STANDINGS, PairingTotals)):  # type: ignore[misc]
    team: TeamReference
    is_late_entry: bool = Field(
        description="Always false unless you are staff, because it can reveal an accommodation."
    )
    reason: str = Field(
        description="Why the team was removed. Empty unless you are in the team or on the staff."
    )
    opponents_points: int | None = Field(description="The tie-break of the Swiss format, rounded.")
    likely_best: int | None = Field(description=_LIKELY)
    likely_worst: int | None
    stages: list[StageTotals] = Field(description="Empty unless the tournament has groups.")


class Standings(Page[StandingsRow]):
    """One page of a tournament's standings."""

    tournament: TournamentReference
    is_final: bool = Field(
        description="True if the tournament has finished and these standings include all results."
    )
    frozen_at: datetime | None = Field(
        description="If set, these standings leave out the results that came in after this time."
    )


class BracketPairing(Schema):
    """A pairing of a knockout. A team is null while it is not known, and for a bye."""

    round: int
    position: int = Field(description="From 1. Third place is position 2 of the last round.")
    stage: str = Field(description="A name such as `Semi-final`.")
    upper: TeamReference | None
    upper_seed: int | None
    upper_wins: int | None = Field(description="The matches won in the three that were last.")
    lower: TeamReference | None
    lower_seed: int | None
    lower_wins: int | None
    winner: TeamReference | None
    decided_by: DecidedBy | None


class Rating(PairingTotals):
    """A row of the leaderboard. The totals cover all of the team's submissions."""

    rank: int | None = Field(description="Null for a baseline.")
    team: TeamReference
    is_baseline: bool
    rating: int | None
    margin: int | None = Field(
        description="Half the width of the rating's 95% interval. Null if the active submission"
        " is unrated."
    )
    version: int | None = Field(description="The version of the team's active submission.")
    rated_version: int | None = Field(description="The version that the rating comes from.")
    rated_matches: int = Field(description="The number of rated matches of the active submission.")
    likely_best: int | None = Field(description=_LIKELY)
    likely_worst: int | None
    tier: str = Field(description="Empty for a baseline or an unrated submission.")
    movement: int | None = Field(description="The ranks gained in the latest rated tournament.")
    tournaments: int
    points_per_pairing: float


@router.get(
    "/tournaments/{slug:slug}/standings", auth=BearerToken(Resource.STANDINGS), response=Standings
)
def get_standings(request: HttpRequest, slug: str, query: Query[PageQuery]) -> dict[str, Any]:
    """Return a tournament's standings in rank order, with removed teams last.

    If the results are hidden from you, the response is a 403 with the code `results-hidden`. A
    volunteer's result counts only once it has been accepted.
    """
    tournament = get_tournament_with_results(request, slug)
    rows = cached_while_live(tournament, "api-standings", partial(_standings_rows, tournament))
    if not may(request, Resource.STAFF):
        rows = [row | _hidden_from(current_access(request).team, row) for row in rows]
    return {
        **paginate(request, query, rows),
        "tournament": tournament,
        "is_final": tournament.visibility.is_final,
        "frozen_at": tournament.cutoff,
    }


@router.get(
    "/tournaments/{slug:slug}/bracket",
    auth=BearerToken(Resource.STANDINGS),
    response=Page[BracketPairing],
)
def get_bracket(request: HttpRequest, slug: str, query: Query[PageQuery]) -> dict[str, Any]:
    """List a knockout's pairings, round by round. The list is empty for other formats.

    While results are hidden from you, it has only those that the projector view has shown.
    """
    knockout = Knockout.of(get_tournament(request, slug), with_revealed=True)
    columns = bracket_columns(knockout)
    rows = [
        row_of(columns, pairing)
        | {
            name: (entry := knockout.entry(seed)) and entry.team
            for name, seed in zip(_TEAM_KEYS, (*pairing.teams, pairing.winner), strict=True)
        }
        for pairing in knockout.bracket.pairings
    ]
    return paginate(request, query, rows)


@router.get(
    "/courses/{slug:course}/ratings", auth=BearerToken(Resource.STANDINGS), response=Page[Rating]
)
def list_ratings(request: HttpRequest, course: str, query: Query[PageQuery]) -> dict[str, Any]:
    """List the course's leaderboard, best team first.

    It is based on the rated tournaments that have finished and whose results are public.
    """
    lines = leaderboard(course=course_of(request))
    return paginate(request, query, lines, lambda page: map(_rating_row, page))


def _hidden_from(own_team: int | None, row: Row) -> Row:
    """Return the values that replace those of `row` for a user who is not on the staff."""
    return {"is_late_entry": False} | ({} if row["team_id"] == own_team else {"reason": ""})


def _standings_rows(tournament: Tournament) -> list[Row]:
    lines = standings(tournament)
    likely = plausible_ranks(tournament, lines)
    stages = defaultdict(list)
    for name, table in stage_tables(tournament, lines).items():
        for position, line in enumerate(table, start=1):
            totals = _values(TOTALS, line)
            stages[line.entry.pk].append({"name": name, "position": position, **totals})
    return [
        {
            **_values(STANDINGS, line),
            "team": {"slug": entry.team.slug, "name": entry.team.name},
            "team_id": entry.team_id,
            "is_late_entry": entry.joined_late and entry.is_active,
            "reason": "" if entry.is_active else entry.reason,
            "opponents_points": round(line.opponents)
            if tournament.system == System.SWISS
            else None,
            "likely_best": best,
            "likely_worst": worst,
            "stages": stages[entry.pk],
        }
        for line in lines
        for entry in [line.entry]
        for best, worst in [likely.get(entry.pk, (None, None))]
    ]


def _rating_row(line: LeaderboardLine) -> Row:
    exported = row_of(LEADERBOARD_COLUMNS, line)
    row = {_RATING_KEYS_BY_COLUMN.get(name, name): value for name, value in exported.items()}
    return {**row, **_values(TOTALS, line), "team": line.team}


def _values[Line: Scored](columns: Sequence[Column[Line]], line: Line) -> Row:
    """Return a line's values by the API's keys. Generated clients need `points` as an integer."""
    row = {_key(one): one.value(line) for one in columns if one.applies_to(line.scoring)}
    return row | {"points": round(row["exact_points"])}
