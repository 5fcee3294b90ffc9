"""Queueing the transfers of previewed grades, one for each section."""

from __future__ import annotations

from collections.abc import Collection
from functools import partial

from django.db import transaction

from tournament.classroom.grades.models import Grading
from tournament.core.background import work, work_queue
from tournament.core.background.work import WorkState
from tournament.core.errors import Refusal
from tournament.core.obstacles import Confirmed, require_confirmed
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course, GradesSent

from . import connections, status
from .comparison import Row
from .grade_plan import Plan, SectionPlan, Selection
from .models import SentGrade, Transfer

KIND = "lti-grades"
ALL, ALL_DECLINED = "all", "declined"
State = SentGrade.State
_NUMBERS = ("value", "stored", "seen")


@transaction.atomic
def start(
    *, plan: Plan, seen: str, ticked: Collection[str], by: User, confirmed: Confirmed = False
) -> None:
    """Queue a plan's grades for sending. `seen` is the digest that the instructor previewed.

    A row with a `risk`, such as overwriting a grade, is sent only if its key is in `ticked`. The
    key `ALL_DECLINED` selects such rows that were left unticked last time, and `ALL` the others.

    Raises Unconfirmed unless `confirmed` covers the plan's obstacles.
    """
    selection, sections = plan.selection, [one.section for one in plan.sections]
    lock(selection.course)
    is_deleted = selection.grading and not Grading.objects.filter(pk=selection.grading.pk).exists()
    is_connected = set(sections) <= set(connections.of_course(selection.course))
    if plan.digest != seen or is_deleted or not is_connected:
        raise Refusal(
            "Nothing was sent, because grades or sections have changed. Check and send again."
        )
    require_confirmed(plan.obstacles, confirmed)
    queued = [(one, _grades(one, set(ticked))) for one in plan.sections]
    if waiting := {
        one.person_id for _, grades in queued for one in grades if one.state == State.WAITING
    }:
        what = f"{counted(len(waiting), 'grade')} of “{plan.grades.title}”"
        connections.log(selection.course, by, f"Started sending {what} to {sections[0].platform}.")
    _supersede(plan)
    for one, grades in queued:
        _queue(plan, one, grades)
    _store_choice(selection)


def _store_choice(selection: Selection) -> None:
    """Record whether the course sends its total or separate gradings to the learning platform.

    Sending a grading is ignored if it has no weight, or a connected section was sent the total.
    """
    course, grading = selection.course, selection.grading
    totals = status.transfers_of(course).filter(grading=None, connection__is_connected=True)
    if grading is None:
        Course.objects.filter(pk=course.pk).update(grades_sent=GradesSent.TOTAL)
    elif grading.weight and not totals.exists():
        Course.objects.filter(pk=course.pk).update(grades_sent=GradesSent.COLUMNS)


def _supersede(plan: Plan) -> None:
    """Mark the transfers that `plan` replaces as superseded.

    Delete one instead if it has no column on the platform, or if `plan` reuses its column.
    """
    selection, urls = plan.selection, {one.section.pk: one.column.url for one in plan.sections}
    # Deleting columns in the platform is how an instructor changes from columns to the total.
    given_up = [
        old.pk for one in plan.sections for old in one.deleted if selection.overlaps(old.grading)
    ]
    replaced = Transfer.objects.filter(connection__in=list(urls), grading=selection.grading)
    keys = [*replaced.values_list("pk", flat=True), *given_up]
    for last in Transfer.objects.filter(pk__in=keys).select_for_update().order_by("pk"):
        if last.state == WorkState.RUNNING and not work.is_abandoned(last):
            raise Refusal("These grades are being sent at the moment. Try again in a minute.")
        if last.column_url in ("", urls[last.connection_id]):
            last.delete()
        else:
            Transfer.objects.filter(pk=last.pk).update(is_superseded=True)


def _queue(plan: Plan, part: SectionPlan, grades: list[SentGrade]) -> None:
    selection = plan.selection
    is_waiting = any(one.state == State.WAITING for one in grades)
    transfer = Transfer.objects.create(
        connection=part.section,
        grading=selection.grading,
        missing_as_zero=selection.missing_as_zero,
        allows_overlap=bool(part.overlaps),
        confirmed=[one.key for one in plan.obstacles],
        column_url=part.column.url,
        column_label=part.column.label,
        maximum=part.maximum,
        state=WorkState.QUEUED if is_waiting else WorkState.DONE,
    )
    for grade in grades:
        grade.transfer = transfer
    SentGrade.objects.bulk_create(grades, batch_size=200)
    transaction.on_commit(partial(work_queue.wake, KIND, transfer.pk))


def _grades(part: SectionPlan, ticked: Collection[str]) -> list[SentGrade]:
    """Return a section's `SentGrade` rows. Students outside `part` keep their last sent grade."""
    grades, column = [_grade(row, ticked) for row in part.rows], part.comparison
    covered = {one.person_id for one in grades}
    for person, old in column.earlier.items():
        if person not in covered and old.stored is not None:
            state = State.CONFIRMED if old.state == State.CONFIRMED else State.LEFT_OUT
            numbers = {name: column.rescaled(old, getattr(old, name)) for name in _NUMBERS}
            grades.append(SentGrade(person_id=person, state=state, reason=old.reason, **numbers))
    return grades


def _grade(row: Row, ticked: Collection[str]) -> SentGrade:
    grade = SentGrade(
        person=row.person,
        value=row.value,
        previewed=row.fingerprint,
        stored=row.stored,
        seen=row.old,
    )
    is_ticked = row.key in ticked or (ALL_DECLINED if row.was_declined else ALL) in ticked
    if row.is_current:
        grade.state, grade.stored = State.CONFIRMED, row.value
    elif row.obstacle:
        grade.state, grade.reason = State.LEFT_OUT, row.obstacle
    elif row.risk and not is_ticked:
        grade.state, grade.reason = State.DECLINED, f"Not ticked in the preview: {row.risk}"
    else:
        grade.state = State.WAITING
    return grade
