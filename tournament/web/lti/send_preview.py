"""The preview of the grades that would be sent to a learning platform."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from django.template.defaultfilters import floatformat

from tournament.classroom.lti.grade_plan import Plan, Row
from tournament.web.common.excerpt import Excerpt

MAX_ROWS = 50  # for each list, which keeps the page under 150 kB
NEW_COLUMN = "new"


class ColumnChoice(NamedTuple):
    value: str
    label: str
    is_selected: bool


@dataclass(frozen=True)
class SendPreview:
    plan: Plan

    @property
    def destination(self) -> str:
        """The words before the column's name."""
        return "the column" if self.plan.column.url else "a new column,"

    @property
    def scale(self) -> str:
        maximum, own = self.plan.maximum, self.plan.grades.most
        text = f"out of {floatformat(maximum, -2)}"
        if maximum == own:
            return text
        return f"{text} instead of {floatformat(own, -2)}, so they are scaled"

    @property
    def is_total(self) -> bool:
        return self.plan.selection.grading is None

    @property
    def options_label(self) -> str:
        """The label of the form that changes the preview, or "" if there is nothing to choose."""
        if self.is_total:
            return "Options"
        return "Choose another column" if len(self.plan.columns) > 1 else ""

    @property
    def column_value(self) -> str:
        return self.plan.column.url or NEW_COLUMN

    @property
    def column_choices(self) -> list[ColumnChoice]:
        return [
            ColumnChoice(
                one.url or NEW_COLUMN,
                one.label if one.url else f"New column: {one.label}",
                one == self.plan.column,
            )
            for one in self.plan.columns
        ]

    @cached_property
    def risky(self) -> Excerpt[Row]:
        return Excerpt(self.plan.risky, MAX_ROWS)

    @cached_property
    def updates(self) -> Excerpt[Row]:
        return Excerpt(self.plan.updates, MAX_ROWS)

    @cached_property
    def left_out(self) -> Excerpt[Row]:
        return Excerpt(self.plan.left_out, MAX_ROWS)

    @property
    def tick_all_label(self) -> str:
        """The label of the box that ticks all `risky` grades, or "" if there is only one."""
        risky = self.risky
        if risky.omitted:
            return f"Send all {risky.total}, of which the first {len(risky)} are listed"
        return f"Send all {risky.total}" if risky.total > 1 else ""

    @property
    def submit_label(self) -> str:
        """The button's label, or "" if no grade can be sent."""
        if self.plan.ready or self.risky:
            return "Send grades"
        return "Update status" if self.plan.current else ""
