"""The histogram below the gradebook."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from tournament.classroom.grades.gradebook.histogram import Bin, Histogram, histogram_of
from tournament.classroom.grades.gradebook.listing import TOTAL, Summary
from tournament.core.number_parsing import format_number
from tournament.core.plurals import counted

_BAR_HEIGHT, _BASELINE = 100, 120  # in pixels
_BAR_WIDTH = 10  # in percent


class Bar(NamedTuple):
    bin: Bin
    x: int
    y: int
    height: int
    has_label: bool


class Choice(NamedTuple):
    key: str
    name: str
    is_selected: bool


@dataclass(frozen=True)
class Chart:
    """The histogram of gradebook column `key`. `without` is the number of students not in it."""

    key: str
    name: str
    most: str
    histogram: Histogram | None
    without: int
    choices: Sequence[Choice] = ()

    @property
    def bars(self) -> list[Bar]:
        bins = self.histogram.bins if self.histogram else []
        tallest = max((one.count for one in bins), default=1)
        bars = []
        for at, one in enumerate(bins):
            height = -(-one.count * _BAR_HEIGHT // tallest)  # rounded up, so every bar is visible
            bars.append(Bar(one, _BAR_WIDTH * at, _BASELINE - height, height, at % 2 == 0))
        return bars

    @property
    def description(self) -> str:
        """The chart as text, for screen readers."""
        bins = self.histogram.bins if self.histogram else []
        counts = "".join(f"{one.start} to {one.end}: {one.count}. " for one in bins)
        return f"{self.name}, number of students by grade. {counts}"

    @property
    def left_out(self) -> str:
        if self.histogram and not self.without:
            return ""
        reason = "with an incomplete total" if self.key == TOTAL else "without a grade"
        return f"{counted(self.without, 'student')} {reason}"


def chart_of(summary: Summary, chosen: str, people: Sequence[int]) -> Chart | None:
    """Return the histogram of the `chosen` column, or None if nothing has been graded.

    The default column is the total, or else the newest graded grading.
    """
    book = summary.book
    if not book.graded:
        return None
    key = chosen or (str(max(book.graded)) if book.total_obstacle else TOTAL)
    grading = next((one for one in book.gradings if str(one.pk) == key), None)
    most = grading.most if grading else book.counted_share
    known = summary.values(key)
    values = [known[pk] for pk in people if pk in known]
    # A browser selects the first option by default.
    choices = [] if book.total_obstacle else [Choice(TOTAL, "Total", is_selected=False)]
    choices += [Choice(str(one.pk), one.name, one is grading) for one in book.gradings]
    return Chart(
        key,
        grading.name if grading else "Total",
        format_number(most),
        histogram_of(values, most),
        without=len(people) - len(values),
        choices=choices,
    )
