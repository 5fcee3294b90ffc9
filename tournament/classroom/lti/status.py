"""Which of today's released grades are in the platform, as far as the site has seen.

A grade is there if each of the student's sections has returned exactly its present value. Nothing
is inferred from events such as a release or a change of weights.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import NamedTuple

from django.db import transaction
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
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import TEACHING, Course
from tournament.domain.tournaments.selectors import TodoItem
from tournament.results.notices.services import Notification, notify_users

from . import connections
from .comparison import NO_GRADE, Row
from .grade_plan import Plan
from .models import Connection, SentGrade, Transfer
from .sections import Placement

State = SentGrade.State


class Gap(NamedTuple):
    """A grade that is not in the platform. It is outdated if no sending has covered its value."""

    person: int
    value: Decimal | None
    reason: str
    is_outdated: bool = False
    is_waiting: bool = False


@dataclass(frozen=True)
class Progress:
    """The state of one column, or of the total. `transfers` has the newest one last."""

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
    def is_over(self) -> bool:
        return all(one.is_over for one in self.transfers)

    @property
    def is_complete(self) -> bool:
        return not self.gaps


def sent_columns(course: Course) -> set[int | None]:
    """Return the IDs of the columns that have been sent, and None if the total has."""
    found = Transfer.objects.filter(connection__course=course, connection__is_connected=True)
    return set(found.values_list("grading", flat=True))


def counted_missing_as_zero(course: Course) -> bool:
    """Return the choice of the last sending of the total."""
    last = Transfer.objects.filter(connection__course=course, grading=None).order_by("pk").last()
    return bool(last and last.missing_as_zero)


def is_sent_in_total(grading: Grading, sent: Collection[int | None]) -> bool:
    """Return True if the instructor has chosen to send the total instead of this column."""
    return bool(grading.weight) and None in sent and grading.pk not in sent


def progress(
    course: Course, keys: Collection[int | None] | None = None, book: Gradebook | None = None
) -> dict[int | None, Progress]:
    """Return the state of what has been sent, by the column's ID or by None for the total."""
    found = Transfer.objects.filter(connection__course=course, connection__is_connected=True)
    transfers: defaultdict[int | None, list[Transfer]] = defaultdict(list)
    for one in found.select_related("connection__platform", "grading").order_by("pk"):
        if keys is None or one.grading_id in keys:
            transfers[one.grading_id].append(one)
    if not transfers:
        return {}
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
    placement = Placement(course)
    people = list(course.enrolments.values_list("pk", "lti_id", "has_left"))
    return {key: _progress(own, values[key], placement, people) for key, own in transfers.items()}


def _progress(
    transfers: list[Transfer],
    values: Values,
    placement: Placement,
    people: list[tuple[int, str, bool]],
) -> Progress:
    numbers = map(hundredths, ("value", "stored", "seen"))
    rows = SentGrade.objects.filter(transfer__in=transfers).values_list(
        "transfer", "person", "state", "reason", *numbers
    )
    ledger = _Ledger(
        values,
        {one.connection_id: one for one in transfers},
        {row[:2]: _Sent(*row[2:]) for row in rows},
    )
    confirmed, gaps = 0, []
    for person, user_id, has_left in people:
        sections = placement.sections_of(user_id)
        is_graded = person in values.grades
        if gap := next(filter(None, (ledger.gap(person, one) for one in sections)), None):
            gaps.append(gap)
        elif sections:
            confirmed += is_graded
        elif (is_graded or person in values.left_out) and not has_left:
            value = values.grades[person].value if is_graded else None
            gaps.append(Gap(person, value, placement.obstacle(user_id)))
    return Progress(transfers, transfers[0].connection.platform.name, confirmed, gaps)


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
        return f" {section.platform} has {plain(from_hundredths(self.seen))}."


@dataclass(frozen=True)
class _Ledger:
    """Today's values, the transfers by section, and their rows by transfer and enrolment."""

    values: Values
    transfers: Mapping[int, Transfer]
    rows: Mapping[tuple[int, ...], _Sent]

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
            return Gap(person, value, f"Not sent to “{section.title}” yet.", is_outdated=True)
        if from_hundredths(row.value) != value:
            reason = f"Changed since the last sending.{row.describe(section)}"
            return Gap(person, value, reason, is_outdated=True)
        if row.state == State.CONFIRMED:
            return None
        is_waiting = row.state == State.WAITING
        return Gap(person, value, row.reason or "Not confirmed.", is_waiting=is_waiting)


def record_preview(plan: Plan) -> None:
    """Store what a preview has seen, so that a changed or missing grade is no longer counted."""
    changes: defaultdict[tuple[Decimal | None, str], list[int]] = defaultdict(list)
    for part in plan.sections:
        for row in part.rows:
            sent = part.comparison.earlier.get(row.person.pk)
            if sent and sent.transfer.is_over:
                seen = part.comparison.grade_of(row.person, sent.transfer.maximum)
                is_lost = sent.state == State.CONFIRMED and not row.is_intact
                if is_lost or seen != sent.seen:
                    changes[seen, _change(row, part.section.platform.name) * is_lost].append(
                        sent.pk
                    )
    gone = [transfer for part in plan.sections for transfer in part.deleted]
    deleted = SentGrade.objects.filter(transfer__in=gone, state=State.CONFIRMED)
    if not (changes or deleted.exists()):
        return
    with transaction.atomic():
        lock(plan.selection.course, even_archived=True)
        deleted.withdraw(f"The column has been deleted in {plan.sections[0].section.platform}.")
        for (seen, reason), keys in changes.items():
            SentGrade.objects.filter(pk__in=keys).update(seen=seen)
            if reason:
                SentGrade.objects.filter(pk__in=keys).withdraw(reason)


def _change(row: Row, platform: str) -> str:
    if row.old is None:
        return f"The grade has been removed in {platform}."
    if row.old == row.stored:
        return f"The column's maximum has changed in {platform}. Send the grades again."
    return f"The grade has been changed in {platform}, to {plain(row.old)}."


def notify_if_incomplete(ending: Transfer) -> None:
    """Tell the instructors once the last section is done, as they may have left its page."""
    course, key = ending.connection.course, ending.grading_id
    outcome = progress(course, [key]).get(key)
    if outcome and outcome.gaps and all(one.is_over or one == ending for one in outcome.transfers):
        title, path = ending.column_label[:60], outcome.url.removeprefix("/")
        notice = Notification(f"transfer-{ending.pk}", title, f"{outcome}.", path, "View reasons")
        users = course.enrolments.filter(role__in=TEACHING).values_list("user", flat=True)
        notify_users(course.pk, dict.fromkeys(users, notice))


def todo_items(course: Course) -> list[TodoItem]:
    """Return the released grades that the platform lacks, including those that were never sent."""
    if not (sections := connections.of_course(course)):
        return []
    sent, name = progress(course), sections[0].platform
    items = [TodoItem(f"{one.name}: {one}.", one.url) for one in sent.values() if one.gaps]
    if None not in sent:
        items += [
            TodoItem(f"The “{one}” grades have not been sent to {name}.", one.get_absolute_url())
            for one in course.gradings.exclude(published_at=None).exclude(pk__in=list(sent))
        ]
    return items
