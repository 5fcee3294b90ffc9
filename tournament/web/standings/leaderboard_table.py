"""One page of the leaderboard's rows with their small plots, for `standings/_table.html`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from django.core.paginator import Page, Paginator

from tournament.results.ratings.leaderboard import LeaderboardLine
from tournament.web.standings.rating_plots import Axis, Interval

TEAMS_PER_PAGE = 25
TREND_WIDTH, TREND_HEIGHT = 56, 20
_MIN_TREND_SPAN = 4  # in ranks, so that a change of one rank does not fill the plot


class Trend(NamedTuple):
    """A line through a team's recent ranks, with the best rank at the top."""

    points: list[tuple[int, int]]

    @property
    def path(self) -> str:
        return "M" + " ".join(f"{x} {y}" for x, y in self.points)


@dataclass(frozen=True)
class Row:
    """`follows_gap` is True if teams are left out between the previous row and this one."""

    line: LeaderboardLine
    bar: Interval | None
    trend: Trend | None
    follows_gap: bool
    is_own: bool

    @property
    def css_class(self) -> str:
        return " ".join(["is-own"] * self.is_own + ["follows-gap"] * self.follows_gap)

    @property
    def tag(self) -> str:
        if self.line.team.is_baseline:
            return "Baseline"
        return "You" if self.is_own else ""

    @property
    def missing_rating_text(self) -> str:
        """The label, such as "Unrated", for a team that has never had a rating."""
        tally = self.line.tally
        return "Rating in progress" if tally.jobs > tally.void else "Unrated"


class Table(NamedTuple):
    rows: list[Row]
    axis: Axis
    page: Page[int]

    @property
    def has_trends(self) -> bool:
        return any(row.trend for row in self.rows)


def leaderboard_table(
    lines: Sequence[LeaderboardLine], page_number: str | None, own_team: int | None
) -> Table:
    """Return a page of `lines`, plus the line of the team with the ID `own_team`.

    All pages have the same axis, so that their bars can be compared.
    """
    page = Paginator(range(len(lines)), TEAMS_PER_PAGE).get_page(page_number)
    shown = {
        index: line
        for index, line in enumerate(lines)
        if index in page.object_list or line.team.pk == own_team
    }
    axis = Axis.without_outliers([line.rating for line in lines if line.rating and line.is_rated])
    longest = max((len(line.trend) for line in lines), default=0)
    rows = [
        Row(
            line,
            axis.interval(line.rating) if line.rating and line.is_rated else None,
            trend_of(line.trend, longest),
            follows_gap=index > min(shown) and index - 1 not in shown,
            is_own=line.team.pk == own_team,
        )
        for index, line in shown.items()
    ]
    return Table(rows, axis, page)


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
