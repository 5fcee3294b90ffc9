"""A card that answers one question, and the bar chart that most cards show."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from tournament.web.statistics.links import Link

_SHORT_LABEL = 18


class Segment(NamedTuple):
    """A part of a bar. The numbers are percentages of its width, and `look` is a CSS class."""

    start: str
    length: str
    look: str


class Bar(NamedTuple):
    """A row of a bar chart. `text` has all its numbers, and `tick` is the position of a marker."""

    label: str
    text: str
    segments: Sequence[Segment]
    url: str = ""
    tick: str = ""
    is_finding: bool = False


def percent(share: float) -> str:
    return f"{round(100 * max(0, min(1, share)), 1):g}"


def segments(parts: Iterable[tuple[float, str]], whole: float, start: float = 0) -> list[Segment]:
    """Lay out `(value, look)` side by side from `start`, in a bar that is `whole` long."""
    found = []
    for value, look in parts:
        if value > 0:
            found.append(Segment(percent(start / whole), percent(value / whole), look))
            start += value
    return found


@dataclass(frozen=True)
class Card:
    """A question's `title`, its `finding` in a sentence, and the evidence.

    `chart` is any chart other than bars, and names its own `template`. `key` has the label and the
    look of each kind of segment.
    """

    id: str
    title: str
    finding: str
    bars: Sequence[Sequence[Bar]] = ()
    chart: object = None
    key: Sequence[tuple[str, str]] = ()
    links: Sequence[Link] = ()
    note: str = ""
    is_wide: bool = False
    is_private: bool = False

    @property
    def has_short_labels(self) -> bool:
        """True if each bar fits on one line with its label and its text."""
        return all(len(bar.label) <= _SHORT_LABEL for bars in self.bars for bar in bars)
