"""The price of submitting late, in the words that every page, message and command uses.

The price belongs to the gradebook's columns. Deadlines are announced from lower layers, which find
those columns through Django's registry.
"""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal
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


@dataclass(frozen=True)
class Rates:
    """The late rates of the course with this ID, loaded once. A tournament may be unsaved."""

    course: int

    @cached_property
    def _columns(self) -> list[Any]:
        columns = apps.get_model("grades.Grading").objects
        return list(columns.filter(course=self.course, manual_maximum=None))

    def of(self, run: Tournament) -> dict[LateRate, str]:
        """Return the different rates that apply to `run`, each with the name of a column."""
        rates = {one.terms_of(run.pk).late: one.name for one in self._columns if one.is_for(run)}
        return {rate: name for rate, name in rates.items() if rate.daily}

    def sentence(self, run: Tournament) -> str:
        """Students always get this sentence, even if they may not read the rest of the marks."""
        rates = self.of(run)
        if len(rates) < 2:
            return next(iter(rates), LateRate()).sentence
        return " ".join(f"In “{name}”, the late penalty is {rate}." for rate, name in rates.items())


def rate_sentence(run: Tournament) -> str:
    return Rates(run.course_id).sentence(run)
