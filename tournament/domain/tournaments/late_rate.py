"""The late penalty, in the wording that every page, message and command uses.

Each `Grading` sets its own. That model is in a higher layer, so it is found via Django's registry.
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
    """A daily late penalty and its optional `cap`, as percentages of the maximum marks."""

    daily: Decimal = Decimal()
    cap: Decimal | None = None

    def __str__(self) -> str:
        cap = f", up to {format_number(self.cap)}%" if self.cap else ""
        return f"{format_number(self.daily)}% of the maximum marks for each started day{cap}"

    @property
    def sentence(self) -> str:
        return f"The late penalty is {self}." if self.daily else NO_PENALTY


class Price(NamedTuple):
    """A grading's late penalty `rate`, with the grading's maximum number of marks, `most`."""

    rate: LateRate
    most: Decimal

    def amount(self, percent: Decimal) -> str:
        """Format `percent` as a number of marks, or as a percentage if the maximum is 0."""
        if not self.most:
            return f"{format_number(percent)}%"
        marks = (self.most * percent / 100).quantize(Decimal("0.01"), ROUND_HALF_UP)
        return f"{format_number(marks)} mark{'' if marks == 1 else 's'}"

    def __str__(self) -> str:
        daily, cap = self.rate
        return self.amount(daily) + (f" (at most {self.amount(cap)})" if cap else "")


def in_columns(amounts: Mapping[str, object]) -> str:
    """Format amounts by gradebook column: "2 marks in “A” and 1 mark in “B”", or "2 marks"."""
    if len(amounts) == 1:
        return str(*amounts.values())
    return " and ".join(f"{amount} in “{name}”" for name, amount in amounts.items())


@dataclass(frozen=True)
class Rates:
    """The late penalties of a course's gradings, loaded once. `course` is the course's ID."""

    course: int

    @cached_property
    def _columns(self) -> list[Any]:
        gradings = apps.get_model("grades.Grading").objects
        return list(gradings.filter(course=self.course, manual_maximum=None))

    def of(self, run: Tournament) -> dict[str, Price]:
        """Return the distinct late penalties of `run`, which may be unsaved, by grading name."""
        graded = (one for one in self._columns if one.is_for(run))
        names = {Price(one.terms_of(run.pk).late, one.most): one.name for one in graded}
        return {name: price for price, name in names.items() if price.rate.daily}

    def sentence(self, run: Tournament) -> str:
        """Describe the late penalty. Students see this even if the marking rules are hidden."""
        prices = self.of(run)
        return f"Each started day late costs {in_columns(prices)}." if prices else NO_PENALTY


def rate_sentence(run: Tournament) -> str:
    return Rates(run.course_id).sentence(run)
