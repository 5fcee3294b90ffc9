"""The leaderboard: a course's teams ordered by rating."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import AnyCourse
from tournament.results.ratings.models import TeamRating
from tournament.results.ratings.rank_ranges import tier_name
from tournament.results.standings.models import TeamTotals
from tournament.results.standings.points import RankedTeam, Tally, rank
from tournament.results.standings.scoring import BY_PAIRINGS, Scored, Scoring


@dataclass(frozen=True)
class LeaderboardLine(Scored):
    """One team's row on the leaderboard. The tally covers all of the team's submissions.

    `rank` is 0 for a baseline. `teams` is the number of ranked teams on the whole leaderboard.
    """

    team: Team
    tally: Tally
    tournaments: int
    rank: int
    teams: int
    rating: TeamRating | None = None
    scoring: Scoring = BY_PAIRINGS

    @property
    def is_rated(self) -> bool:
        """True if the team's active submission has played in a rated tournament."""
        return bool(self.rating and self.rating.matches)

    @property
    def likely_ranks(self) -> tuple[int, int] | None:
        """The best and worst plausible rank, or None for a baseline or an unrated submission."""
        if not (self.rating and self.is_rated and self.rank):
            return None
        worst = min(self.rating.worst, self.teams)
        return min(self.rating.best or self.rank, self.rank), max(worst, self.rank)

    @property
    def tier(self) -> str:
        return tier_name(self.rating.band) if self.rating and self.is_rated else ""

    @property
    def trend(self) -> list[int]:
        """The team's ranks after the last few rated tournaments, ending with its current rank."""
        return [one for one in (*self._earlier_ranks, self.rank) if one]

    @property
    def movement(self) -> int:
        """The number of ranks gained in the latest rated tournament, negative for ranks lost."""
        trend = self.trend
        return trend[-2] - trend[-1] if len(trend) > 1 else 0

    @property
    def is_new(self) -> bool:
        """True if the team has just got its first rank, on a leaderboard that is not new itself."""
        return bool(self._earlier_ranks) and len(self.trend) == 1

    @property
    def _earlier_ranks(self) -> list[int]:
        return (self.rating.earlier_ranks or []) if self.rating and self.rank else []


def leaderboard(limit: int | None = None, *, course: AnyCourse) -> list[LeaderboardLine]:
    """Return a course's leaderboard, based on its finished, rated tournaments.

    Teams are ordered by rating. Teams without a rating follow, ordered by points per job.
    """
    rows = TeamTotals.objects.filter(tournaments__gt=0, team__course=course).defer("against")
    totals = {row.pk: row for row in rows.select_related("team__rating")}
    ratings = {key: row.team.rating for key, row in totals.items() if hasattr(row.team, "rating")}
    places = [
        RankedTeam(key, row.tally, row.team.name, is_baseline=row.team.is_baseline)
        for key, row in totals.items()
    ]
    strengths = {key: rating.points for key, rating in ratings.items()}
    teams = sum(not place.is_baseline for place in places)
    return [
        LeaderboardLine(
            row.team, place.tally, row.tournaments, place.rank, teams, ratings.get(place.key)
        )
        for place in rank(places, by_average=True, strengths=strengths)[:limit]
        for row in (totals[place.key],)
    ]


def line_of(team: Team, lines: Iterable[LeaderboardLine]) -> LeaderboardLine | None:
    return next((line for line in lines if line.team.pk == team.pk), None)
