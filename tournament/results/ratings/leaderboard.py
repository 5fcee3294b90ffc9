"""The leaderboard: a course's teams ordered by rating."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import FIRST, AnyCourse
from tournament.results.ratings.models import TeamRating
from tournament.results.standings.models import TeamTotals
from tournament.results.standings.points import RankedTeam, Tally, rank


@dataclass(frozen=True)
class LeaderboardLine:
    """One team's row on the leaderboard. The tally covers all of the team's submissions."""

    team: Team
    tally: Tally
    tournaments: int
    rank: int
    rating: TeamRating | None = None


def leaderboard(limit: int | None = None, course: AnyCourse = FIRST) -> list[LeaderboardLine]:
    """Return a course's leaderboard, based on its finished, rated tournaments. Takes one query.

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
    return [
        LeaderboardLine(row.team, place.tally, row.tournaments, place.rank, ratings.get(place.key))
        for place in rank(places, by_average=True, strengths=strengths)[:limit]
        for row in (totals[place.key],)
    ]
