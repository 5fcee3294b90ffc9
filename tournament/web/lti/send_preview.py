"""The preview of the grades that would be sent to a learning platform."""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from django.template.defaultfilters import floatformat

from tournament.classroom.lti.comparison import Row
from tournament.classroom.lti.grade_plan import (
    TAG_PREFIX,
    Plan,
    SectionPlan,
    choice_of,
    count_students,
)
from tournament.classroom.lti.messages import Column
from tournament.classroom.lti.models import Product
from tournament.classroom.lti.transfers import ALL, ALL_DECLINED
from tournament.core.plurals import listed
from tournament.domain.courses.models import Enrolment
from tournament.web.common.excerpt import Excerpt

MAX_ROWS = 50  # for each list, which keeps the page under 150 kB
_EMPTY_GRADES = {
    Product.MOODLE: "By default, Moodle leaves an empty grade out of the course total. It does not"
    " count it as 0.",
    Product.CANVAS: "Canvas leaves an empty grade out of the current score, but counts it as 0 in"
    " the final score.",
    Product.OTHER: "Check whether the platform's course total skips an empty grade or counts it as"
    " 0.",
}


class ColumnChoice(NamedTuple):
    value: str
    label: str
    is_selected: bool


def earlier_course_note(column: Column, tag_prefix: str) -> str:
    """Return a note if a column is left from an earlier term, as in a copied platform course."""
    is_old = column.tag.startswith(TAG_PREFIX) and not column.tag.startswith(tag_prefix)
    return " (from an earlier course)" * is_old


@dataclass(frozen=True)
class Destination:
    """The platform column that gets one section's grades. `most` is their maximum on this site."""

    part: SectionPlan
    most: Decimal
    tag_prefix: str = TAG_PREFIX

    @property
    def kind(self) -> str:
        """The text shown before the column's name: "the column" or "a new column,"."""
        return "the column" if self.part.column.url else "a new column,"

    @property
    def scale(self) -> str:
        text = f"out of {floatformat(self.part.maximum, -2)}"
        if self.part.maximum == self.most:
            return text
        return f"{text} instead of {floatformat(self.most, -2)}, so they are scaled"

    @property
    def value(self) -> str:
        return choice_of(self.part.section, self.part.column)

    @property
    def choices(self) -> list[ColumnChoice]:
        return [
            ColumnChoice(
                choice_of(self.part.section, one),
                self._label(one),
                one == self.part.column,
            )
            for one in self.part.columns
            if all(one != other.column for other in self.part.others)
        ]

    def _label(self, column: Column) -> str:
        label = column.label + earlier_course_note(column, self.tag_prefix)
        return label if column.url else f"New column: {label}"


@dataclass(frozen=True)
class TickList:
    """Grades that are sent only if the user ticks them. The "Send all" checkbox posts `value`."""

    every: list[Row]
    value: str

    @cached_property
    def rows(self) -> Excerpt[Row]:
        return Excerpt(self.every, MAX_ROWS)

    @property
    def label(self) -> str:
        """The label of the checkbox that ticks all of these grades, or "" if there is only one."""
        count = count_students(self.every)
        if self.rows.omitted:
            return f"Send all {count}, of which the first {count_students(self.rows)} are listed"
        return f"Send all {count}" if count > 1 else ""


@dataclass(frozen=True)
class SendPreview:
    plan: Plan

    @cached_property
    def destinations(self) -> list[Destination]:
        most, prefix = self.plan.grades.most, self.plan.selection.tag_prefix
        return [Destination(one, most, prefix) for one in self.plan.sections]

    @property
    def has_sections(self) -> bool:
        return len(self.plan.sections) + len(self.plan.failures) > 1

    @property
    def warnings(self) -> list[str]:
        failures = [
            f"“{section.name}” gets no grades this time. {error} Send the grades again later."
            for section, error in self.plan.failures.items()
        ]
        return [*failures, *self.plan.notes, *self.plan.grades.warnings]

    @property
    def is_total(self) -> bool:
        return self.plan.selection.grading is None

    @property
    def missing(self) -> str:
        return "zero" if self.plan.selection.missing_as_zero else ""

    @property
    def options_label(self) -> str:
        """The label of the form that changes the preview, or "" if there is nothing to choose."""
        if self.is_total:
            return "Options"
        has_choice = any(len(one.choices) > 1 for one in self.destinations)
        return "Choose another column" if has_choice else ""

    @cached_property
    def risky(self) -> TickList:
        return TickList(self.plan.risky, ALL)

    @cached_property
    def declined(self) -> TickList:
        return TickList(self.plan.declined, ALL_DECLINED)

    @cached_property
    def updates(self) -> Excerpt[Row]:
        return Excerpt(self.plan.updates, MAX_ROWS)

    @property
    def update_count(self) -> int:
        return count_students(self.plan.updates)

    @property
    def empty_grades(self) -> str:
        return _EMPTY_GRADES[self.plan.sections[0].section.platform.product]

    @cached_property
    def left_out(self) -> Excerpt[Row]:
        return Excerpt(self.plan.left_out, MAX_ROWS)

    @cached_property
    def ungraded(self) -> Excerpt[Enrolment]:
        return Excerpt(self.plan.ungraded, MAX_ROWS)

    @property
    def unknown(self) -> str:
        return listed([str(one) for one in self.plan.unknown], MAX_ROWS)

    @property
    def offers_sync(self) -> bool:
        return any(one.section.members_url for one in self.plan.sections)

    @property
    def submit_label(self) -> str:
        """The button's label, or "" if no grade can be sent."""
        if self.plan.ready or self.plan.risky or self.plan.declined:
            return "Send grades"
        return "Update status" if self.plan.current else ""
