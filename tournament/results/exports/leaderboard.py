"""The rows of the leaderboard's export."""

from __future__ import annotations

from tournament.domain.courses.models import AnyCourse
from tournament.results.exports.tables import Row, tally_columns
from tournament.results.ratings.leaderboard import LeaderboardLine, leaderboard


def leaderboard_rows(course: AnyCourse) -> list[Row]:
    return [leaderboard_row(line) for line in leaderboard(course=course)]


def leaderboard_row(line: LeaderboardLine) -> Row:
    rating = line.rating
    best, worst = line.likely_ranks or (None, None)
    return {
        "rank": line.rank or None,
        "team": line.team.name,
        "version": rating and rating.version,
        "rated_version": rating and rating.rated_version,
        "rating": rating and rating.points,
        "margin": rating.margin if rating and line.is_rated else None,
        "rated_matches": rating.matches if rating else 0,
        "likely_best": best,
        "likely_worst": worst,
        "tier": line.tier,
        "movement": line.movement if len(line.trend) > 1 else None,
        "tournaments": line.tournaments,
        "points_per_job": round(line.tally.average, 2),
        **tally_columns(line.tally),
        "baseline": line.team.is_baseline,
    }
