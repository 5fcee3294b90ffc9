"""The rows of the leaderboard's export."""

from __future__ import annotations

from tournament.domain.courses.models import AnyCourse
from tournament.results.exports.rows import Columns, Rows
from tournament.results.ratings.leaderboard import LeaderboardLine, leaderboard
from tournament.results.standings.columns import TOTALS

LEADERBOARD_COLUMNS: Columns[LeaderboardLine] = {
    "rank": lambda line: line.rank or None,
    "team": lambda line: line.team.name,
    "version": lambda line: line.rating and line.rating.version,
    "rated_version": lambda line: line.rating and line.rating.rated_version,
    "rating": lambda line: line.rating and line.rating.points,
    "margin": lambda line: line.rating.margin if line.rating and line.is_rated else None,
    "rated_matches": lambda line: line.rating.matches if line.rating else 0,
    "likely_best": lambda line: line.likely_ranks and line.likely_ranks[0],
    "likely_worst": lambda line: line.likely_ranks and line.likely_ranks[1],
    "tier": lambda line: line.tier,
    "movement": lambda line: line.movement if len(line.trend) > 1 else None,
    "tournaments": lambda line: line.tournaments,
    "points_per_job": lambda line: round(line.tally.average, 2),
    **{one.name: one.value for one in TOTALS},
    "baseline": lambda line: line.team.is_baseline,
}


def leaderboard_rows(course: AnyCourse) -> Rows[LeaderboardLine]:
    return Rows(LEADERBOARD_COLUMNS, leaderboard(course=course))
