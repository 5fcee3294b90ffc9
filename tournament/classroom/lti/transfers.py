"""Starting the transfer of previewed grades, and reporting how far it has come."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime

from django.db import transaction
from django.db.models import Count, Max, Q
from django.urls import reverse

from tournament.classroom.grades.models import Grade, Grading
from tournament.core.background import work
from tournament.core.background.work import WorkState
from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import TEACHING, Enrolment
from tournament.results.notices.services import Notification, notify_users

from . import connections
from .grade_plan import Plan, Row
from .models import Connection, SentGrade, Transfer

KIND = "lti-grades"
ALL = "all"
State = SentGrade.State


@transaction.atomic
def start(*, plan: Plan, seen: str, ticked: Collection[str], by: User) -> None:
    """Queue the grades of a plan whose digest the instructor saw as `seen`.

    `ticked` has the enrolment IDs of the risky rows to send, or `ALL`.
    """
    selection, connection = plan.selection, plan.selection.connection
    lock(connection.course_id)
    is_deleted = selection.grading and not Grading.objects.filter(pk=selection.grading.pk).exists()
    if (
        plan.digest != seen
        or is_deleted
        or connections.of_course(connection.course_id) != connection
    ):
        raise Refusal("Nothing was sent, because grades have changed. Review them, and send again.")
    grades = [_grade(row, ALL in ticked or str(row.person.pk) in ticked) for row in plan.rows]
    if waiting := sum(one.state == State.WAITING for one in grades):
        what = f"{counted(waiting, 'grade')} of “{plan.grades.title}”"
        connections.log(connection, by, f"Started sending {what} to {connection.platform}.")
    for last in connection.transfers.filter(grading=selection.grading).select_for_update():
        if last.state == WorkState.RUNNING and not work.is_abandoned(last):
            raise Refusal("These grades are being sent at the moment. Try again in a minute.")
        last.delete()
    transfer = Transfer.objects.create(
        connection=connection,
        grading=selection.grading,
        missing_as_zero=selection.missing_as_zero,
        column_url=plan.column.url,
        column_label=plan.column.label,
        maximum=plan.maximum,
        state=WorkState.QUEUED if waiting else WorkState.DONE,
    )
    for grade in grades:
        grade.transfer = transfer
    SentGrade.objects.bulk_create(grades, batch_size=200)
    transaction.on_commit(lambda: work.wake(KIND, transfer.pk))


def _grade(row: Row, is_ticked: bool) -> SentGrade:
    grade = SentGrade(
        person=row.person, value=row.value, previewed=row.fingerprint, stored=row.stored
    )
    if row.is_current:
        grade.state, grade.stored = State.CONFIRMED, row.value
    elif row.obstacle or (row.risk and not is_ticked):
        grade.state = State.LEFT_OUT
        grade.reason = row.obstacle or f"Not ticked in the preview: {row.risk}"
    else:
        grade.state = State.WAITING
    return grade


@dataclass(frozen=True)
class Progress:
    transfer: Transfer
    platform: str
    confirmed: int
    total: int
    is_outdated: bool  # grades have been released since the transfer

    def __str__(self) -> str:
        verb = "is" if self.total == 1 else "are"
        return f"{self.confirmed} of {counted(self.total, 'grade')} {verb} in {self.platform}"

    @property
    def summary(self) -> str:
        return f"The last release is not in {self.platform}" if self.is_outdated else str(self)

    @property
    def url(self) -> str:
        return reverse("grades:sent", args=list(filter(None, [self.transfer.grading_id])))

    @property
    def is_complete(self) -> bool:
        return self.confirmed == self.total and not self.is_outdated


def notify_if_incomplete(transfer: Transfer) -> None:
    """Tell the instructors about a transfer that is ending, as they may have left its page."""
    connection = transfer.connection
    outcome = progress(connection).get(transfer.grading_id)
    if outcome and outcome.confirmed < outcome.total:
        title, path = transfer.column_label[:60], outcome.url.removeprefix("/")
        notice = Notification(f"transfer-{transfer.pk}", title, f"{outcome}.", path, "View reasons")
        teaching = Enrolment.objects.filter(course=connection.course_id, role__in=TEACHING)
        users = teaching.values_list("user", flat=True)
        notify_users(connection.course_id, dict.fromkeys(users, notice))


def progress(connection: Connection) -> dict[int | None, Progress]:
    """Return the state of each transfer by the ID of its column, or by None for the total."""
    transfers = connection.transfers.annotate(
        total=Count("grades"), confirmed=Count("grades", filter=Q(grades__state=State.CONFIRMED))
    )
    grades = Grade.objects.filter(grading__course=connection.course_id).exclude(published_at=None)
    released: dict[int | None, datetime] = {}
    for pk, weight, at in grades.values_list("grading", "grading__weight").annotate(
        Max("published_at")
    ):
        released[pk] = at
        if weight:
            released[None] = max(at, released.get(None, at))
    return {
        one.grading_id: Progress(
            one,
            connection.platform.name,
            one.confirmed,
            one.total,
            released.get(one.grading_id, one.created_at) > one.created_at,
        )
        for one in transfers
    }
