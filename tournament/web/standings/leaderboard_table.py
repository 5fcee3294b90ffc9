"""The leaderboard's rows with their small plots, for the `standings/_table.html` template."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from tournament.results.ratings.leaderboard import LeaderboardLine
from tournament.web.standings.rating_plots import Axis, Interval

TREND_WIDTH, TREND_HEIGHT = 56, 20
_MIN_TREND_SPAN = 4  # in ranks, so that a change of one rank does not fill the plot


class Trend(NamedTuple):
    """A line through a team's recent ranks, with the best rank at the top."""

    points: list[tuple[int, int]]

    @property
    def path(self) -> str:
        return "M" + " ".join(f"{x} {y}" for x, y in self.points)


class Row(NamedTuple):
    line: LeaderboardLine
    bar: Interval | None
    trend: Trend | None


class Table(NamedTuple):
    rows: list[Row]
    axis: Axis

    @property
    def has_trends(self) -> bool:
        return any(row.trend for row in self.rows)


def leaderboard_table(lines: Sequence[LeaderboardLine]) -> Table:
    axis = Axis.without_outliers([line.rating for line in lines if line.rating and line.is_rated])
    longest = max((len(line.trend) for line in lines), default=0)
    rows = [
        Row(
            line,
            axis.interval(line.rating) if line.rating and line.is_rated else None,
            trend_of(line.trend, longest),
        )
        for line in lines
    ]
    return Table(rows, axis)


def trend_of(ranks: Sequence[int], longest: int) -> Trend | None:
    """Plot `ranks` on a time axis of `longest` tournaments. Return None for a single rank."""
    if len(ranks) < 2:
        return None
    middle, span = (min(ranks) + max(ranks)) / 2, max(max(ranks) - min(ranks), _MIN_TREND_SPAN)
    return Trend(
        [
            (
                round(TREND_WIDTH * number / (longest - 1)),
                round(TREND_HEIGHT * (0.5 + (rank - middle) / span)),
            )
            for number, rank in enumerate(ranks, start=longest - len(ranks))
        ]
    )
