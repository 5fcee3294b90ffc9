"""A scatter plot of teams, whose labels never overlap.

Positions are percentages, so that text keeps its size on a phone. Which labels fit then depends on
the plot's width, so there are three sets, of which the style sheet shows one.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from itertools import count
from math import ceil, floor, log10
from typing import NamedTuple
from unicodedata import east_asian_width

from django.utils.text import Truncator

from tournament.web.statistics.cards import percent

_HEIGHT, _WIDTHS = (
    280,
    {"narrow": 220, "medium": 400, "wide": 800},
)  # in pixels, as in statistics.css
_LINE, _LETTER, _MAX_NAME = 14, 7.2, 16
_MAX_LABELS, _CROWD = 24, 40
_MAX_TICKS, _PADDING = 5, 0.06


class Point(NamedTuple):
    """A team. `weight` is from 0 to 1 and sets the size. `look` is a CSS class."""

    name: str
    x: float
    y: float
    weight: float
    description: str
    look: str = ""


@dataclass(frozen=True)
class Axis:
    title: str
    ticks: Sequence[float]
    format: Callable[[float], str]
    is_logarithmic: bool = False

    @classmethod
    def linear(cls, title: str, values: Sequence[float], format: Callable[[float], str]) -> Axis:
        """Return an axis with round ticks. It starts at 0 unless that would crowd the values."""
        high = max(values)
        low = min(values) if high > min(values) > high / 2 else 0
        steps = (one * 10.0**power for power in count(-2) for one in (1, 2, 5))
        step = next(one for one in steps if high - low <= one * _MAX_TICKS)
        first = floor(low / step)
        last = max(first + 1, ceil(high / step))
        return cls(title, [n * step for n in range(first, last + 1)], format)

    @classmethod
    def logarithmic(
        cls, title: str, values: Sequence[float], format: Callable[[float], str]
    ) -> Axis:
        low = floor(log10(min(values)))
        high = max(low + 1, ceil(log10(max(values))))
        return cls(title, [10.0**power for power in range(low, high + 1)], format, True)

    def at(self, value: float) -> float:
        scale: Callable[[float], float] = log10 if self.is_logarithmic else float
        low, high = scale(self.ticks[0]), scale(self.ticks[-1])
        return _PADDING + (1 - 2 * _PADDING) * (scale(value) - low) / (high - low)


class Dot(NamedTuple):
    x: float
    y: float
    radius: float
    point: Point

    @property
    def left(self) -> str:
        return percent(self.x)

    @property
    def top(self) -> str:
        return percent(self.y)


class Label(NamedTuple):
    """A name, shifted by `dx` and `dy` pixels from its dot."""

    dot: Dot
    text: str
    dx: int
    dy: int
    anchor: str


class _Box(NamedTuple):
    left: float
    top: float
    right: float
    bottom: float

    def overlaps(self, other: _Box) -> bool:
        across = self.left < other.right and other.left < self.right
        return across and self.top < other.bottom and other.top < self.bottom


class Scatter:
    """The `points` are in order of importance, because the last ones may get no label."""

    template = "statistics/_scatter.html"

    def __init__(self, points: Sequence[Point], x: Axis, y: Axis, table: object = None) -> None:
        self.x, self.y, self.table = x, y, table
        size = 3 if len(points) > _CROWD else 5
        self._dots = [
            Dot(x.at(one.x), 1 - y.at(one.y), round(size * (0.7 + one.weight), 1), one)
            for one in points
        ]

    @property
    def dots(self) -> list[Dot]:
        """The dots with the most important last, so that it is on top."""
        return self._dots[::-1]

    @property
    def x_ticks(self) -> list[tuple[str, str]]:
        ticks = self.x.ticks[:: ceil(len(self.x.ticks) / (_MAX_TICKS + 1))]
        return [(percent(self.x.at(one)), self.x.format(one)) for one in ticks]

    @property
    def y_ticks(self) -> list[tuple[str, str]]:
        return [(percent(1 - self.y.at(one)), self.y.format(one)) for one in self.y.ticks]

    @property
    def label_sets(self) -> list[tuple[str, list[Label]]]:
        return [(name, list(self._labels(width))) for name, width in _WIDTHS.items()]

    def _labels(self, width: int) -> Iterator[Label]:
        """Yield each label that has space. That of a highlighted team may cover other dots."""
        dots = [_dot_box(dot, width) for dot in self._dots]
        taken: list[_Box] = []
        for dot in self._dots[:_MAX_LABELS]:
            options = [
                (label, box)
                for label, box in _placements(dot, width)
                if box.left >= 0 and box.right <= width and not any(map(box.overlaps, taken))
            ]
            free = [pair for pair in options if not any(map(pair[1].overlaps, dots))]
            for label, box in (free or (options if dot.point.look else []))[:1]:
                taken.append(box)
                yield label


def _dot_box(dot: Dot, width: int) -> _Box:
    x, y = dot.x * width, dot.y * _HEIGHT
    return _Box(x - dot.radius, y - dot.radius, x + dot.radius, y + dot.radius)


def _placements(dot: Dot, width: int) -> Iterator[tuple[Label, _Box]]:
    text = Truncator(dot.point.name).chars(_MAX_NAME)
    length = _LETTER * sum(1.8 if east_asian_width(one) in "WF" else 1 for one in text)
    beside, above = ceil(dot.radius) + 3, ceil(dot.radius + _LINE / 2) + 1
    for dx, dy, anchor, before in (
        (beside, 0, "start", 0),
        (-beside, 0, "end", length),
        (0, -above, "middle", length / 2),
        (0, above, "middle", length / 2),
        *((0, dy, "start", 0) for dy in (-above, above)),
        *((0, dy, "end", length) for dy in (-above, above)),
    ):
        left, top = dot.x * width + dx - before, dot.y * _HEIGHT + dy - _LINE / 2
        yield Label(dot, text, dx, dy, anchor), _Box(left, top, left + length, top + _LINE)
