"""Comparing released grades with one column of a platform, to decide which of them to send."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal

from tournament.classroom.grades.models import Grade
from tournament.classroom.grades.platform_export.feedback import FIRST_LINE, combine
from tournament.classroom.grades.platform_export.fill import scaled
from tournament.classroom.grades.released import Released
from tournament.classroom.marks.text import format_score, plain, rounded
from tournament.domain.courses.models import Enrolment

from .comments import read_comment
from .messages import Result
from .models import Connection, Product, SentGrade

NO_GRADE = "This student no longer has a grade."


@dataclass
class Row:
    """One student's grade and the platform's, both scaled to the column's maximum."""

    person: Enrolment
    section: Connection | None = None
    old: Decimal | None = None
    fingerprint: str = ""  # changes with the platform's grade
    stored: Decimal | None = None  # see `SentGrade`
    is_intact: bool = False  # the platform still counts the grade that it stored for this site
    value: Decimal | None = None
    comment: str = ""
    obstacle: str = ""  # why the grade cannot be sent
    risk: str = ""  # why it is sent only if the instructor ticks it
    was_declined: bool = False  # the last sending had the same risk, and it was not ticked
    is_current: bool = False

    @property
    def key(self) -> str:
        return f"{self.person.pk}-{self.section.pk if self.section else 0}"

    @property
    def is_ready(self) -> bool:
        return not (self.obstacle or self.risk or self.is_current)


@dataclass(frozen=True)
class Comparison:
    """The grades in a platform's column. `earlier` has those last sent to it, by enrolment ID."""

    section: Connection
    maximum: Decimal
    results: Mapping[str, Result]
    is_maximum_known: bool = True
    earlier: Mapping[int, SentGrade] = field(default_factory=dict)

    def rows(self, grades: Released, people: Sequence[Enrolment]) -> list[Row]:
        """Return a row for each of `people` who has a grade on this site or in the platform."""
        given = {one.person_id: one for one in grades.grades}
        holders = Counter(one.lti_id for one in people if one.pk in given or not one.has_left)
        rows = []
        for person in people:
            row = self.row(person)
            if person.pk in given:
                self._assign(row, given[person.pk], holders[person.lti_id])
            elif person.pk in grades.left_out or None not in (row.old, row.stored):
                row.obstacle = grades.left_out.get(person.pk, NO_GRADE)
            else:
                continue
            if row.obstacle and row.old is not None:
                row.obstacle += f" {self.section.platform} keeps {plain(row.old)}."
            rows.append(row)
        return rows

    def grade_of(self, person: Enrolment, maximum: Decimal | None = None) -> Decimal | None:
        result = self.results.get(person.lti_id)
        if result is None or result.score is None:
            return None
        return rounded(result.score * (maximum or self.maximum) / result.maximum)

    def points_of(self, person: Enrolment) -> Decimal | None:
        """Return the student's points in this column, as the platform adds them to its total.

        After a change of the column's maximum, Moodle does not rescale the points.
        """
        result = self.results.get(person.lti_id)
        is_raw = (
            result and self._is_unscaled(result) and self.section.platform.product == Product.MOODLE
        )
        return self.grade_of(person, result.maximum if result and is_raw else None)

    def rescaled(self, sent: SentGrade, number: Decimal | None) -> Decimal | None:
        """Rescale `number` from the maximum that `sent` used to the column's current maximum."""
        return None if number is None else rounded(number * self.maximum / sent.transfer.maximum)

    def row(self, person: Enrolment) -> Row:
        result, sent = self.results.get(person.lti_id), self.earlier.get(person.pk)
        stored = self.rescaled(sent, sent.stored) if sent else None
        row = Row(person, self.section, self.grade_of(person), stored=stored)
        if result:
            row.fingerprint = f"{result.score}/{result.maximum}"
        # The maximum may have changed, so compare on the scale on which the grade was sent.
        if result and sent and row.stored is not None:
            if self.grade_of(person, sent.transfer.maximum) == sent.stored:
                row.stored, row.is_intact = row.old, not self._is_unscaled(result)
            elif row.stored == row.old:  # a teacher's change that the new scale rounds away
                row.stored = None
        return row

    def _is_unscaled(self, result: Result) -> bool:
        """Return True if the result's maximum differs from its column's current maximum.

        After a change of the maximum, Moodle reports the old one but calculates with the new one.
        """
        return self.is_maximum_known and rounded(result.maximum) != self.maximum

    def _assign(self, row: Row, grade: Grade, holders: int) -> None:
        row.value, explanation = scaled(grade, self.maximum)
        row.obstacle = self._obstacle(row, row.value, holders)
        if row.obstacle:
            return
        result, sent = self.results.get(row.person.lti_id), self.earlier.get(row.person.pk)
        existing, is_formatted = read_comment(result.comment if result else "", explanation)
        row.comment = combine(existing.comment, explanation)
        if result and row.old == row.value:
            row.is_current = not (self._is_unscaled(result) or existing.is_outdated)
        if not row.is_current:
            row.risk = " ".join(self._risks(row, row.value, result, is_formatted))
        if row.risk and sent and sent.state == SentGrade.State.DECLINED:
            row.was_declined = (sent.value, sent.previewed) == (row.value, row.fingerprint)

    def _obstacle(self, row: Row, value: Decimal, holders: int) -> str:
        if holders > 1:
            return (
                f"Two people here are the same {self.section.platform} user. Merge their accounts."
            )
        sent = self.earlier.get(row.person.pk)
        was_ticked = sent and sent.value == value and sent.state == SentGrade.State.LEFT_OUT
        if was_ticked and row.is_intact and value > self.maximum == row.old:
            return f"{format_score(value, self.maximum)} is above the maximum."
        return "LTI cannot send a grade below 0." if value < 0 else ""

    def _risks(
        self, row: Row, value: Decimal, result: Result | None, is_formatted: bool
    ) -> list[str]:
        name, risks = self.section.platform, []
        comment = result.comment if result else ""
        if row.old is not None:
            if row.old not in (value, row.stored):
                risks.append(f"Overwrites {plain(row.old)}, which was entered in {name}.")
        elif row.stored is not None or FIRST_LINE in comment:
            risks.append(
                f"The grade that was sent earlier has been removed in {name}. If the student was"
                " excused there, sending ends that."
            )
        if result and row.old is None and not comment and name.product != Product.CANVAS:
            # Moodle reveals feedback only together with a grade.
            risks.append(f"{name} has an entry without a grade. Any feedback in it will be lost.")
        if is_formatted:
            risks.append("The teacher's feedback will become plain text.")
        if value > self.maximum:
            score = format_score(value, self.maximum)
            risks.append(f"{score} is above the maximum, so {name} may store less.")
        return risks
