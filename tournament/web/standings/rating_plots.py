"""Intervals as numbers for SVG, in per cent of a field: words keep their size on a phone."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from itertools import pairwise
from statistics import median
from typing import NamedTuple

from tournament.results.ratings.models import Rating, TeamRating, VersionRating

_STEPS = (10, 20, 50, 100, 200, 500, 1000, 2000)
_MOST_TICKS, _AIR = 5, 0.12
_FAR_BEHIND = 600  # the middle wins 64 times as often
_LABEL_HEIGHT, _LABEL_WIDTH = 9, 7


class Axis(NamedTuple):
    low: float
    high: float

    @classmethod
    def around(cls, ratings: Iterable[Rating], air: float = 0.0) -> Axis:
        ends = [one.points + way * one.margin for one in ratings for way in (-1, 1)]
        low, high = min(ends, default=0), max(ends, default=0)
        more = max(air * (high - low), 10)
        return cls(low - more, high + more)

    @classmethod
    def of_a_field(cls, ratings: Sequence[Rating]) -> Axis:
        """Without guesses, and without those far behind, such as agents that always crash: they
        would leave no room for all others."""
        known = [one for one in ratings if one.matches] or ratings
        least = median([one.points for one in known] or [0]) - _FAR_BEHIND
        return cls.around(one for one in known if one.points >= least)

    def at(self, points: float) -> float:
        return round(min(100, max(0, 100 * (points - self.low) / (self.high - self.low))), 1)

    def interval(self, rating: Rating) -> Interval:
        return Interval(*(self.at(rating.points + way * rating.margin) for way in (-1, 0, 1)))

    def ticks(self) -> range:
        step = next((s for s in _STEPS if self.high - self.low <= s * _MOST_TICKS), _STEPS[-1])
        return range(int(self.low // step + 1) * step, int(self.high) + 1, step)


class Interval(NamedTuple):
    start: float
    middle: float
    end: float

    @property
    def length(self) -> float:
        return round(abs(self.end - self.start), 1)


class Box(NamedTuple):
    """A version over the tournaments that it played; `has_room` for its name."""

    rating: VersionRating
    x: Interval
    y: Interval
    has_room: bool


class Change(NamedTuple):
    """From one version to the next; `percent` is how sure its direction is."""

    rating: VersionRating
    before: VersionRating | None = None
    points: int = 0
    percent: int = 0
    is_sure: bool = False


@dataclass(frozen=True)
class History:
    """`grid` and `baselines` are heights with their words; `changes` has the latest first."""

    boxes: list[Box]
    grid: list[tuple[float, int]]
    baselines: list[tuple[float, str]]
    changes: list[Change]

    @property
    def since(self) -> datetime:
        return min(box.rating.first_at for box in self.boxes)


def history(versions: Sequence[VersionRating], baselines: Sequence[TeamRating]) -> History | None:
    """Of versions in the order in which they played, beside the baselines nearest to the last."""
    if not versions:
        return None
    near = sorted(baselines, key=lambda one: abs(one.mean - versions[-1].mean))[:3]
    low, high = Axis.around([*versions, *near], _AIR)
    axis, down = Axis(low, high), Axis(high, low)
    lines: list[tuple[float, str]] = []
    for one in near:
        if all(abs(down.at(one.points) - y) > _LABEL_HEIGHT for y, _ in lines):
            lines.append((down.at(one.points), one.team.name))
    changes = [Change(versions[0]), *(_change(*two) for two in pairwise(versions))]
    grid = [(down.at(points), points) for points in axis.ticks()]
    return History([*_boxes(versions, down)], grid, lines, changes[::-1])


def _boxes(versions: Sequence[VersionRating], down: Axis) -> Iterator[Box]:
    time = Axis(min(one.first for one in versions), versions[-1].last + 1)
    named = 200.0
    for one in reversed(versions):
        x = Interval(*map(time.at, (one.first, (one.first + one.last + 1) / 2, one.last + 1)))
        has_room = abs(named - x.middle) > _LABEL_WIDTH
        named = x.middle if has_room else named
        yield Box(one, x, down.interval(one), has_room)


def _change(before: VersionRating, after: VersionRating) -> Change:
    weaker, stronger = sorted((before.strength, after.strength))
    percent = stronger.percent_over(weaker)
    return Change(
        after, before, after.points - before.points, percent, stronger.surely_beats(weaker)
    )
