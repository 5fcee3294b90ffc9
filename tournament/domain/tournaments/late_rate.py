"""The price of submitting late, in the words that every page, message and command uses.

The price belongs to the gradebook's columns. Deadlines are announced from lower layers, which find
those columns through Django's registry.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from decimal import ROUND_HALF_UP, Decimal
from functools import cached_property
from typing import Any, NamedTuple

from django.apps import apps

from tournament.core.number_parsing import format_number
from tournament.domain.tournaments.models import Tournament

NO_PENALTY = "No late penalty is set."


class LateRate(NamedTuple):
    """Percentages of the maximum marks. `cap` is None if there is no limit."""

    daily: Decimal = Decimal()
    cap: Decimal | None = None

    def __str__(self) -> str:
        cap = f", up to {format_number(self.cap)}%" if self.cap else ""
        return f"{format_number(self.daily)}% of the maximum marks for each started day{cap}"

    @property
    def sentence(self) -> str:
        return f"The late penalty is {self}." if self.daily else NO_PENALTY


class Price(NamedTuple):
    """A rate in a column whose maximum is `most` marks."""

    rate: LateRate
    most: Decimal

    def amount(self, percent: Decimal) -> str:
        """Return a percentage in marks, unless the column gives no marks yet."""
        if not self.most:
            return f"{format_number(percent)}%"
        marks = (self.most * percent / 100).quantize(Decimal("0.01"), ROUND_HALF_UP)
        return f"{format_number(marks)} mark{'' if marks == 1 else 's'}"

    def __str__(self) -> str:
        daily, cap = self.rate
        return self.amount(daily) + (f" (at most {self.amount(cap)})" if cap else "")


def in_columns(amounts: Mapping[str, object]) -> str:
    """Join amounts by the name of their column, which is left out if there is only one."""
    if len(amounts) == 1:
        return str(*amounts.values())
    return " and ".join(f"{amount} in “{name}”" for name, amount in amounts.items())


@dataclass(frozen=True)
class Rates:
    """The late rates of the course with this ID, loaded once. A tournament may be unsaved."""

    course: int

    @cached_property
    def _columns(self) -> list[Any]:
        columns = apps.get_model("grades.Grading").objects
        return list(columns.filter(course=self.course, manual_maximum=None))

    def of(self, run: Tournament) -> dict[str, Price]:
        """Return the different prices that apply to `run`, by the name of a column."""
        graded = (one for one in self._columns if one.is_for(run))
        names = {Price(one.terms_of(run.pk).late, one.most): one.name for one in graded}
        return {name: price for price, name in names.items() if price.rate.daily}

    def sentence(self, run: Tournament) -> str:
        """Students always get this sentence, even if they may not read the rest of the marks."""
        prices = self.of(run)
        return f"Each started day late costs {in_columns(prices)}." if prices else NO_PENALTY


def rate_sentence(run: Tournament) -> str:
    return Rates(run.course_id).sentence(run)
