"""Coordinates for the SVG plots of ratings and their confidence intervals.

Coordinates are percentages of the plot area, so that text keeps its size on small screens.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise
from math import ceil
from statistics import median
from typing import NamedTuple

from tournament.core.plurals import counted
from tournament.results.ratings.models import Rating, TeamRating, VersionRating

_TICK_STEPS = (10, 20, 50, 100, 200, 400, 500, 1000, 2000)
_MAX_TICKS, _PADDING = 5, 0.12
_MARGIN = 10  # the minimum padding of an axis, in rating points
_OUTLIER_DISTANCE = 600  # outliers are this many points below the median (odds of 64 to 1)
_LABEL_HEIGHT, _MAX_LABELS = 9, 6


class Axis(NamedTuple):
    low: float
    high: float

    @classmethod
    def around(cls, ratings: Iterable[Rating], padding: float = 0.0) -> Axis:
        ends = [one.points + sign * one.margin for one in ratings for sign in (-1, 1)]
        low, high = min(ends, default=0), max(ends, default=0)
        extra = max(padding * (high - low), _MARGIN)
        return cls(low - extra, high + extra)

    @classmethod
    def without_outliers(cls, ratings: Sequence[Rating]) -> Axis:
        """Return an axis for the ratings of a course's teams, ignoring outliers.

        Ratings without any matches are ignored. So are ratings far below the median, such as those
        of agents that always crash, because they would squeeze all the others together.
        """
        known = [one for one in ratings if one.matches] or ratings
        minimum = median([one.points for one in known] or [0]) - _OUTLIER_DISTANCE
        return cls.around(one for one in known if one.points >= minimum)

    def at(self, points: float) -> float:
        return round(min(100, max(0, 100 * (points - self.low) / (self.high - self.low))), 1)

    def interval(self, rating: Rating) -> Interval:
        return Interval(*(self.at(rating.points + sign * rating.margin) for sign in (-1, 0, 1)))

    def ticks(self) -> range:
        step = next(
            (s for s in _TICK_STEPS if self.high - self.low <= s * _MAX_TICKS), _TICK_STEPS[-1]
        )
        return range(int(self.low // step + 1) * step, int(self.high) + 1, step)

    def labels(self) -> list[tuple[float, int]]:
        """Return the position and the rating of each tick, or nothing for an axis of no ratings."""
        return [(self.at(points), points) for points in self.ticks()] if self.high > _MARGIN else []


class Interval(NamedTuple):
    start: float
    middle: float
    end: float

    @property
    def length(self) -> float:
        return round(abs(self.end - self.start), 1)


class Point(NamedTuple):
    """A submission in the rating history plot.

    `y` is its rating's confidence interval. `show_label` is True if there is space for its name.
    """

    rating: VersionRating
    x: float
    y: Interval
    show_label: bool


class Change(NamedTuple):
    """The change in rating from one submission to the next.

    `percent` is the confidence that the rating really moved in that direction.
    """

    rating: VersionRating
    before: VersionRating | None = None
    points: int = 0
    percent: int = 0
    is_sure: bool = False

    @property
    def css_class(self) -> str:
        """The CSS class that colours a significant change, or ""."""
        if not self.is_sure:
            return ""
        return "tone-good" if self.points > 0 else "tone-bad"

    @property
    def comparison(self) -> str:
        if self.before is None:
            return ""
        previous = f"v{self.before.agent.version}"
        if not self.points:
            return f"same rating as {previous}"
        direction = "stronger" if self.points > 0 else "weaker"
        doubt = "" if self.is_sure else " (statistically tied)"
        return f"{self.percent}% chance that it is {direction} than {previous}{doubt}"

    @property
    def forfeits_note(self) -> str:
        if self.rating.faults:
            return f"{counted(self.rating.faults, 'forfeit')}."
        if self.before and self.before.faults:
            return "Unlike the previous submission, this one has no forfeits."
        return ""


@dataclass(frozen=True)
class History:
    """The data for the plot of a team's rating history.

    `grid` contains (y position, rating) pairs, and `baselines` contains (y position, team name)
    pairs. `changes` is ordered newest first.
    """

    points: list[Point]
    grid: list[tuple[float, int]]
    baselines: list[tuple[float, str]]
    changes: list[Change]


def history(versions: Sequence[VersionRating], baselines: Sequence[TeamRating]) -> History | None:
    """Build the plot of a team's rating history, or return None if `versions` is empty.

    `versions` contains the ratings of the team's submissions, in the order in which they played.
    `baselines` contains the ratings of the course's reference opponents. For comparison, the plot
    shows up to three baselines that are rated closest to the last submission.
    """
    if not versions:
        return None
    near = sorted(baselines, key=lambda one: abs(one.mean - versions[-1].mean))[:3]
    low, high = Axis.around([*versions, *near], _PADDING)
    axis, y_axis = Axis(low, high), Axis(high, low)
    lines: list[tuple[float, str]] = []
    for one in near:
        if all(abs(y_axis.at(one.points) - y) > _LABEL_HEIGHT for y, _ in lines):
            lines.append((y_axis.at(one.points), one.team.name))
    changes = [Change(versions[0]), *(_change(*two) for two in pairwise(versions))]
    grid = [(y_axis.at(points), points) for points in axis.ticks()]
    return History([*_points(versions, y_axis)], grid, lines, changes[::-1])


def _points(versions: Sequence[VersionRating], y_axis: Axis) -> Iterator[Point]:
    x_axis, step = Axis(0, len(versions)), ceil(len(versions) / _MAX_LABELS)
    for number, one in enumerate(versions, start=1):
        show_label = (len(versions) - number) % step == 0
        yield Point(one, x_axis.at(number - 0.5), y_axis.interval(one), show_label)


def _change(before: VersionRating, after: VersionRating) -> Change:
    weaker, stronger = sorted((before.strength, after.strength))
    percent = stronger.percent_stronger_than(weaker)
    return Change(
        after,
        before,
        after.points - before.points,
        percent,
        stronger.is_significantly_stronger_than(weaker),
    )
