"""The distribution of the grades in one column of the gradebook."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal
from statistics import fmean, median

from tournament.classroom.marks.text import rounded
from tournament.core.number_parsing import format_number

BINS = 10


@dataclass(frozen=True)
class Bin:
    """The number of grades from `start` up to, but not including, `end`."""

    start: str
    end: str
    count: int


@dataclass(frozen=True)
class Histogram:
    """Equal bins from 0 to the maximum. The last bin includes the maximum and any extra credit."""

    bins: list[Bin]
    count: int
    lowest: float
    median: float
    mean: float
    highest: float


def histogram_of(values: Sequence[float], most: Decimal) -> Histogram | None:
    """Return the distribution of grades that are out of `most`, or None if there are none."""
    if not (values and most):
        return None
    hundredths = int(most * 100)  # integer arithmetic puts a grade on an edge in the right bin
    counts = Counter(
        max(0, min(BINS - 1, round(value * 100) * BINS // hundredths)) for value in values
    )
    edges = [format_number(rounded(most * step / BINS)) for step in range(BINS + 1)]
    bins = [Bin(edges[step], edges[step + 1], counts[step]) for step in range(BINS)]
    return Histogram(bins, len(values), min(values), median(values), fmean(values), max(values))
