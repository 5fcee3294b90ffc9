"""Comparing released grades with a platform's column, to decide which of them to send."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import TYPE_CHECKING

from tournament.classroom.grades import released
from tournament.classroom.grades.feedback import combine
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.platform_export.fill import scaled
from tournament.classroom.grades.released import Released
from tournament.classroom.marks.text import format_score, plain, rounded
from tournament.core.database.folding import fold
from tournament.core.errors import Refusal
from tournament.domain.courses.models import Enrolment

from . import connections
from .comments import read_comment
from .messages import Column, Result, Role
from .models import Connection, Transfer

if TYPE_CHECKING:
    from .remote.services import Client

NEW = "new"


@dataclass(frozen=True)
class Selection:
    """The grades to send: one column of the gradebook, or the total if `grading` is None."""

    connection: Connection
    grading: Grading | None
    missing_as_zero: bool = False

    @property
    def tag(self) -> str:
        """The mark of the column that is created for these grades."""
        return f"pacman-{self.connection.course_id}-{self.grading.pk if self.grading else 'total'}"

    def load(self) -> Released:
        if self.grading:
            return released.of_scheme(self.grading)
        return released.totals(self.connection.course, missing_as_zero=self.missing_as_zero)

    def last_transfer(self) -> Transfer | None:
        return self.connection.transfers.filter(grading=self.grading).first()


@dataclass
class Row:
    """One student's grade and the platform's, both scaled to the column's maximum."""

    person: Enrolment
    old: Decimal | None
    fingerprint: str  # changes with the platform's grade
    stored: Decimal | None  # see `SentGrade`
    value: Decimal | None = None
    comment: str = ""
    obstacle: str = ""  # why the grade cannot be sent
    risk: str = ""  # why it is sent only if the instructor ticks it
    is_current: bool = False


@dataclass(frozen=True)
class Comparison:
    """The state of one column. `students` has the user IDs of active students, if it is known."""

    platform: str
    maximum: Decimal
    results: Mapping[str, Result]
    stored: Mapping[int, Decimal | None]
    students: Collection[str] | None = None
    is_maximum_known: bool = True

    def rows(self, grades: Released, course: int) -> list[Row]:
        people = Enrolment.objects.filter(course=course).select_related("user").in_bulk()
        given = {one.person_id: one for one in grades.grades}
        holders = Counter(
            one.lti_id for pk, one in people.items() if pk in given or not one.has_left
        )
        # A grade that was sent and has since been withdrawn stays in the platform.
        earlier = {pk for pk, value in self.stored.items() if value is not None}
        rows = []
        for pk in (given.keys() | grades.left_out.keys() | earlier) & people.keys():
            row = self._row(people[pk])
            if pk in given:
                self._assign(row, given[pk], holders[row.person.lti_id])
            elif pk in grades.left_out or row.old is not None:
                row.obstacle = grades.left_out.get(pk, "This student no longer has a grade.")
            else:
                continue
            if row.obstacle and row.old is not None:
                row.obstacle += f" {self.platform} keeps {plain(row.old)}."
            rows.append(row)
        return sorted(rows, key=lambda row: (fold(str(row.person)), row.person.pk))

    def grade_of(self, person: Enrolment) -> Decimal | None:
        result = self.results.get(person.lti_id)
        if result is None or result.score is None:
            return None
        return rounded(result.score * self.maximum / result.maximum)

    def _row(self, person: Enrolment) -> Row:
        result = self.results.get(person.lti_id)
        fingerprint = f"{result.score}/{result.maximum}" if result else ""
        return Row(person, self.grade_of(person), fingerprint, self.stored.get(person.pk))

    def _assign(self, row: Row, grade: Grade, holders: int) -> None:
        row.value, explanation = scaled(grade, self.maximum)
        row.obstacle = self._obstacle(row.person, row.value, holders)
        if row.obstacle:
            return
        result = self.results.get(row.person.lti_id)
        existing, is_formatted = read_comment(result.comment if result else "", explanation)
        row.comment = combine(existing.comment, explanation)
        if result and row.old == row.value:
            # After a change of the maximum, Moodle reports the old one but counts with the new one.
            is_stale = self.is_maximum_known and rounded(result.maximum) != self.maximum
            row.is_current = not (is_stale or existing.is_outdated)
        if not row.is_current:
            row.risk = " ".join(self._risks(row, row.value, result, is_formatted))

    def _obstacle(self, person: Enrolment, value: Decimal, holders: int) -> str:
        if not person.lti_id:
            return f"This student is not matched to anyone in {self.platform}. Sync the roster."
        if holders > 1:
            return f"Two people here are the same {self.platform} user. Merge their accounts."
        if self.students is not None and person.lti_id not in self.students:
            return f"This person is not an active student in {self.platform}."
        return "LTI cannot send a grade below 0." if value < 0 else ""

    def _risks(
        self, row: Row, value: Decimal, result: Result | None, is_formatted: bool
    ) -> list[str]:
        name, risks = self.platform, []
        if row.old is not None and row.old not in (value, row.stored):
            risks.append(f"Overwrites {plain(row.old)}, which was entered in {name}.")
        elif result and row.old is None and not result.comment:
            # Moodle reveals feedback only together with a grade.
            risks.append(f"{name} has an entry without a grade. Any feedback in it will be lost.")
        if is_formatted:
            risks.append("The teacher's feedback will become plain text.")
        if value > self.maximum:
            score = format_score(value, self.maximum)
            risks.append(f"{score} is above the maximum, so {name} may store less.")
        return risks


@dataclass(frozen=True)
class Plan:
    """A preview. `columns` are the choices, of which one without a URL would be created."""

    selection: Selection
    grades: Released
    columns: list[Column]
    column: Column
    maximum: Decimal
    rows: list[Row]

    @cached_property
    def digest(self) -> str:
        rows = [(r.person.pk, r.value, r.fingerprint, r.obstacle, r.risk) for r in self.rows]
        return hashlib.sha256(repr((self.column, self.maximum, rows)).encode()).hexdigest()

    @property
    def left_out(self) -> list[Row]:
        return [row for row in self.rows if row.obstacle]

    @property
    def risky(self) -> list[Row]:
        return [row for row in self.rows if row.risk]

    @property
    def current(self) -> list[Row]:
        return [row for row in self.rows if row.is_current]

    @property
    def ready(self) -> list[Row]:
        return [row for row in self.rows if not (row.obstacle or row.risk or row.is_current)]

    @property
    def updates(self) -> list[Row]:
        """The rows that replace a grade that this site sent earlier."""
        return [row for row in self.ready if row.old not in (None, row.value)]


def preview(selection: Selection, column_url: str = "") -> Plan:
    """Read the platform's grades, and plan a transfer. `column_url` can also be `NEW`."""
    connection, grades, last = selection.connection, selection.load(), selection.last_transfer()
    with connections.client(connection) as client:
        columns = _choices(client, selection, grades)
        column = _choose(columns, column_url, last, selection.tag, grades.title)
        results = client.results(column.url) if column.url else {}
        students = None
        if connection.members_url:  # Moodle accepts the grade of a suspended student
            students = {one.user_id for one in client.members() if one.role == Role.STUDENT}
    is_same = last and column.url and last.column_url == column.url
    stored = dict(last.grades.values_list("person", "stored")) if last and is_same else {}
    maximum, name = rounded(column.maximum or grades.most), connection.platform.name
    comparison = Comparison(name, maximum, results, stored, students, bool(column.maximum))
    rows = comparison.rows(grades, connection.course_id)
    return Plan(selection, grades, columns, column, maximum, rows)


def _choices(client: Client, selection: Selection, grades: Released) -> list[Column]:
    columns = client.columns() if client.can_send_grades else []
    columns = [one for one in columns if one.maximum is None or rounded(one.maximum) > 0]
    is_created = any(one.tag == selection.tag for one in columns)
    if client.can_send_grades and client.can_create_columns and not is_created:
        columns.insert(0, Column("", grades.title, grades.most, selection.tag))
    if not columns:
        raise Refusal(
            f"{selection.connection.platform} does not accept grades from this site. Ask its"
            " administrator to allow grade sync and column management for this tool. Then open the"
            " link there again."
        )
    return columns


def _choose(columns: list[Column], url: str, last: Transfer | None, tag: str, title: str) -> Column:
    """Prefer the requested column, then the one used last, then this site's, then a namesake."""

    def preference(one: Column) -> tuple[bool, ...]:
        is_last = last is not None and one.url == last.column_url
        reasons = (is_last, one.tag == tag, fold(one.label) == fold(title))
        return ((one.url or NEW) == url, *(bool(one.url) and reason for reason in reasons))

    return max(columns, key=preference)
