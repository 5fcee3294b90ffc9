"""Which released grades are known to have reached the learning platform.

A grade has reached it if each of the student's sections on the platform has reported exactly the
grade's current value. For a student who has left all sections, any one section is enough. Nothing
is inferred from events such as a release, a change of weights or the end of an enrolment.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import NamedTuple

from django.db.models import QuerySet
from django.urls import reverse

from tournament.classroom.grades import released
from tournament.classroom.grades.gradebook.exports import TOTAL_TITLE
from tournament.classroom.grades.gradebook.table import Gradebook
from tournament.classroom.grades.hundredths import from_hundredths, hundredths
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.released import Values
from tournament.classroom.marks.text import plain, rounded
from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.domain.courses.models import Course, GradesSent

from .comparison import NO_GRADE
from .models import Connection, SentGrade, Transfer
from .sections import Placement

State = SentGrade.State


class Gap(NamedTuple):
    """A student's grade that is missing or different in the learning platform.

    `is_outdated` is True if the grade's current value has not been sent.
    """

    person: int
    value: Decimal | None
    reason: str
    is_outdated: bool = False
    is_waiting: bool = False
    is_declined: bool = False

    @property
    def needs_action(self) -> bool:
        """True if the grade is outdated, or has a value and is neither waiting nor declined."""
        has_grade = self.value is not None
        return self.is_outdated or (has_grade and not (self.is_waiting or self.is_declined))


@dataclass(frozen=True)
class Progress:
    """How many of a grading's grades, or of the course totals, have reached the learning platform.

    `transfers` is sorted oldest first.
    """

    transfers: Sequence[Transfer]
    platform: str
    confirmed: int
    gaps: Sequence[Gap]

    def __str__(self) -> str:
        total = self.confirmed + len(self.gaps)
        verb = "is" if total == 1 else "are"
        return f"{self.confirmed} of {counted(total, 'grade')} {verb} in {self.platform}"

    @property
    def latest(self) -> Transfer:
        return self.transfers[-1]

    @property
    def name(self) -> str:
        return self.latest.grading.name if self.latest.grading else TOTAL_TITLE

    @property
    def url(self) -> str:
        return reverse("grades:sent", args=list(filter(None, [self.latest.grading_id])))

    @property
    def outdated(self) -> int:
        return sum(one.is_outdated for one in self.gaps)

    @property
    def needs_action(self) -> bool:
        return any(gap.needs_action for gap in self.gaps)

    @property
    def is_over(self) -> bool:
        return all(one.is_over for one in self.transfers)

    @property
    def is_complete(self) -> bool:
        return not self.gaps


def transfers_of(course: Course) -> QuerySet[Transfer]:
    """Return the latest transfer of each grading to each section, even a disconnected one."""
    return Transfer.objects.filter(connection__course=course, is_superseded=False).order_by("pk")


def sent_columns(course: Course) -> set[int | None]:
    """Return the IDs of the gradings that have been sent. None in the set means the total."""
    return set(transfers_of(course).values_list("grading", flat=True))


def counted_missing_as_zero(course: Course) -> bool:
    """Return True if the last transfer of the total counted missing grades as 0."""
    last = transfers_of(course).filter(grading=None).last()
    return bool(last and last.missing_as_zero)


def is_sent_in_total(course: Course, grading: Grading, sent: Collection[int | None]) -> bool:
    """Return True if the grading goes to the learning platform only within the course total.

    Until staff choose, weighted gradings do, because the platform's own total ignores the weights.
    """
    is_default = not course.grades_sent and bool(grading.weight)
    return (is_default or course.grades_sent == GradesSent.TOTAL) and grading.pk not in sent


def progress(
    course: Course, keys: Collection[int | None] | None = None, book: Gradebook | None = None
) -> dict[int | None, Progress]:
    """Return the `Progress` of each sent grading by its ID, and of the total under None."""
    found = transfers_of(course).select_related("grading")
    if not (wanted := [one for one in found if keys is None or one.grading_id in keys]):
        return {}
    placement = Placement(course)
    transfers: defaultdict[int | None, list[Transfer]] = defaultdict(list)
    for one in _in_platform(wanted, placement):
        transfers[one.grading_id].append(one)
    values: dict[int | None, Values] = {}
    if columns := list(filter(None, transfers)):
        values.update(released.column_values(course.pk, columns).items())
    if totals := transfers.get(None):
        try:
            values[None] = released.total_values(
                course, missing_as_zero=totals[-1].missing_as_zero, book=book
            )
        except Refusal:  # the weights have been removed
            values[None] = Values()
    people = list(course.enrolments.values_list("pk", "lti_id", "has_left"))
    return {key: _progress(own, values[key], placement, people) for key, own in transfers.items()}


def delivered(
    course: Course, key: int | None, values: Values, placement: Placement
) -> Callable[[int], bool]:
    """Return a function that tells, by enrolment ID, whether any section has a student's grade.

    `key` is the grading's ID, or None for the total.
    """
    transfers = _in_platform(transfers_of(course).filter(grading=key), placement)
    return _Ledger(values, transfers).is_anywhere


def _in_platform(transfers: Iterable[Transfer], placement: Placement) -> Iterator[Transfer]:
    """Yield the transfers to the current platform, setting `connection` to the loaded section."""
    for one in transfers:
        section = placement.sections.get(one.connection_id)
        if section and section.platform.issuer == placement.platform.issuer:
            one.connection = section
            yield one


def _progress(
    transfers: list[Transfer],
    values: Values,
    placement: Placement,
    people: list[tuple[int, str, bool]],
) -> Progress:
    ledger, confirmed, gaps = _Ledger(values, transfers), 0, []
    for person, user_id, has_left in people:
        sections = placement.sections_of(user_id)
        is_graded = person in values.grades
        if gap := next(filter(None, (ledger.gap(person, one) for one in sections)), None):
            gaps.append(gap)
        elif sections or ledger.is_anywhere(person):
            confirmed += is_graded
        elif (is_graded or person in values.left_out) and not has_left:
            value = values.grades[person].value if is_graded else None
            gaps.append(Gap(person, value, placement.obstacle(user_id)))
    return Progress(transfers, placement.platform.name, confirmed, gaps)


class _Sent(NamedTuple):
    """A `SentGrade`, with its numbers in hundredths."""

    state: str = ""
    reason: str = ""
    value: int | None = None
    stored: int | None = None
    seen: int | None = None

    def describe(self, section: Connection) -> str:
        if self.seen is None:
            return ""
        return f" {section.platform} had {plain(from_hundredths(self.seen))} when it was last read."


class _Ledger:
    """Compares the current grades with the record of what was sent to each section."""

    def __init__(self, values: Values, transfers: Iterable[Transfer]) -> None:
        self.values, self.transfers = values, {one.connection_id: one for one in transfers}
        numbers = map(hundredths, ("value", "stored", "seen"))
        rows = SentGrade.objects.filter(transfer__in=list(self.transfers.values()))
        found = rows.values_list("transfer", "person", "state", "reason", *numbers)
        self.rows = {row[:2]: _Sent(*row[2:]) for row in found}

    def is_anywhere(self, person: int) -> bool:
        gaps = (self.gap(person, one.connection) for one in self.transfers.values())
        return person in self.values.grades and None in gaps

    def gap(self, person: int, section: Connection) -> Gap | None:
        transfer, grade = self.transfers.get(section.pk), self.values.grades.get(person)
        row = self.rows.get((transfer.pk if transfer else 0, person)) or _Sent()
        if grade is None:
            is_left_over = row.seen is not None and row.stored is not None
            if not (is_left_over or person in self.values.left_out):
                return None
            reason = self.values.left_out.get(person, NO_GRADE) + row.describe(section)
            return Gap(person, None, reason, is_left_over and row.value is not None)
        value = rounded(grade.value * transfer.maximum / grade.most) if transfer else grade.value
        if row.value is None:
            return Gap(person, value, f"Not sent to “{section.name}” yet.", is_outdated=True)
        if from_hundredths(row.value) != value:
            reason = f"Changed since the last sending.{row.describe(section)}"
            return Gap(person, value, reason, is_outdated=True)
        if row.state == State.CONFIRMED:
            return None
        reason, state = row.reason or "Not confirmed.", row.state
        return Gap(person, value, reason, False, state == State.WAITING, state == State.DECLINED)
