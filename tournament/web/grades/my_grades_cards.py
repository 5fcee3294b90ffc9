"""The cards on a student's *My grades* page."""

from __future__ import annotations

from dataclasses import dataclass

from django.template.defaultfilters import floatformat

from tournament.classroom.grades.gradebook.student import Item, Report


@dataclass(frozen=True)
class TotalCard:
    report: Report

    @property
    def is_shown(self) -> bool:
        return bool(self.report.total and self.report.total.parts)

    @property
    def heading(self) -> str:
        return "Total so far" if self.report.open_share else "Total"


@dataclass(frozen=True)
class GradeCard:
    """One grading's card. `has_total` is false if the student's report has no total."""

    item: Item
    has_total: bool

    @property
    def tags(self) -> list[str]:
        share, grade, tags = self.item.share, self.item.grade, []
        if self.has_total and share:
            tags.append(f"{floatformat(share, -2)}% of the total")
        elif self.item.grading.weight is None:
            tags += ["Weight not set yet"] * self.has_total
        elif self.has_total:
            tags.append("Not part of the total")
        if grade and grade.is_provisional:
            tags.append("Provisional")
        return tags
