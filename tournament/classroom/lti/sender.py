"""The background task that sends a transfer's grades, a batch at a time.

Each batch reads the platform's grades, sends those that differ and reads them back. The platform is
thus the record of what has been sent, and a batch can be interrupted anywhere and repeated.
"""

from __future__ import annotations

import time
from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING, Any

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from tournament.classroom.grades.sending_guard import sending_obstacles
from tournament.classroom.marks.text import plain, rounded
from tournament.core.background import work, work_queue
from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.core.obstacles import Unconfirmed, require_confirmed
from tournament.domain.courses.models import Course

from . import connections
from .comparison import Comparison, Row
from .errors import PlatformError, PlatformUnavailable
from .grade_plan import Selection
from .models import Connection, Product, SentGrade, Transfer
from .notifications import notify_if_incomplete, notify_of_wait
from .transfers import KIND, State

if TYPE_CHECKING:
    from .remote.services import Client

BATCH_SECONDS = 10.0
"""The least time for sending in one batch. Other background tasks can run between two batches."""
CLIENT_SECONDS = 120.0
"""The time for all requests of a batch, which must end within Celery's time limit."""
MIN_DELAY, MAX_DELAY = timedelta(seconds=5), timedelta(minutes=5)
GIVE_UP_AFTER = timedelta(days=1)
# The attempts and the hint for the status with which a platform rejects one grade. A grade that is
# too old is accepted once the platform's clock has passed the last change.
_TOO_OLD = (5, "It has a newer grade, or its clock is ahead.")
_REJECTIONS = {400: (1, ""), 404: (1, ""), 409: _TOO_OLD, 422: (1, "")}
_PRODUCT_REJECTIONS = {
    (Product.MOODLE, 400): (1, "The person may not be a student there."),
    (Product.MOODLE, 500): (3, "The column or this grade may be locked."),
    (Product.CANVAS, 400): _TOO_OLD,
}
_OTHER_REJECTION = (3, "")


def due(waiting: QuerySet[Any]) -> QuerySet[Any]:
    return waiting.exclude(retry_at__gt=timezone.now())


def run(transfer: Transfer) -> None:
    waiting = transfer.grades.filter(state=State.WAITING).select_related("person")
    grades, now = list(waiting.order_by("failures", "pk")), timezone.now()
    fields: dict[str, Any] = {"failing_since": None, "retry_at": None}
    try:
        _send_batch(transfer, grades)
    except Unconfirmed as wait:
        fields |= {"retry_at": now + MAX_DELAY, "error": str(wait)}
        notify_of_wait(transfer, wait.obstacles)
    except Refusal as error:
        since = transfer.failing_since or now
        if _is_temporary(error) and now - since < GIVE_UP_AFTER:
            retry_at = now + min(max(now - since, MIN_DELAY), MAX_DELAY)
            fields = {"failing_since": since, "retry_at": retry_at, "error": str(error)}
        else:
            for grade in grades:
                _leave_out(grade, f"Not confirmed. {error}")
    _save(transfer, grades, fields)


def _is_temporary(error: Refusal) -> bool:
    """Return True if a retry may help, as after an outage or a possible maintenance page."""
    if not isinstance(error, PlatformError):
        return False
    return isinstance(error, PlatformUnavailable) or not 400 <= error.status < 500


@transaction.atomic
def _save(transfer: Transfer, grades: list[SentGrade], fields: dict[str, Any]) -> None:
    sections = Connection.objects.filter(context_id=transfer.connection.context_id)
    lock_rows(Course.objects.filter(pk__in=list(sections.values_list("course", flat=True))))
    changed = [one for one in grades if one.state != State.WAITING or one.failures]
    SentGrade.objects.bulk_update(
        changed, ["state", "reason", "stored", "seen", "failures"], batch_size=100
    )
    there = (one for one in changed if one.stored is not None and one.stored == one.seen)
    _withdraw_overwritten(transfer, sections, [one.person.lti_id for one in there])
    failures = [one.failures for one in grades if one.state == State.WAITING]
    if not failures:
        notify_if_incomplete(transfer)
        work.finish(transfer, retry_at=None)
        return
    if min(failures) and not fields["retry_at"]:
        fields["retry_at"] = timezone.now() + MIN_DELAY * 2 ** min(min(failures) - 1, 4)
    work.postpone(transfer, **fields)
    transaction.on_commit(lambda: work_queue.wake(KIND, transfer.pk))


def _withdraw_overwritten(
    transfer: Transfer, sections: QuerySet[Connection], user_ids: list[str]
) -> None:
    """Record that this transfer has overwritten other transfers' grades in its column.

    If a platform lets no tool create columns, all transfers share one column, even across terms.
    """
    same = Transfer.objects.filter(connection__in=sections, column_url=transfer.column_url)
    others = same.exclude(pk=transfer.pk)
    theirs = SentGrade.objects.filter(transfer__in=others, person__lti_id__in=user_ids)
    theirs.withdraw("Other grades have since been sent to the same column.")


def _send_batch(transfer: Transfer, grades: list[SentGrade]) -> None:
    section, name = transfer.connection, transfer.connection.platform.name
    if not section.is_connected:
        raise Refusal("The section was disconnected. Send the grades again.")
    if transfer.is_superseded:
        raise Refusal("These marks now go to another column.")
    selection = Selection(section.course, transfer.grading, transfer.missing_as_zero)
    started, released = time.monotonic(), selection.load()
    require_confirmed(sending_obstacles(released.book, transfer.grading), transfer.confirmed or ())
    students = section.members.filter(is_staff=False).values("user_id")
    people = list(section.course.enrolments.filter(lti_id__in=students))
    with connections.clients([section], CLIENT_SECONDS) as (client,):
        is_maximum_known = _prepare_column(client, transfer, selection.tag)
        results = client.results(transfer.column_url)
        before = Comparison(section, transfer.maximum, results, is_maximum_known)
        rows = {row.person.pk: row for row in before.rows(released, people)}
        unsent = [one for one in grades if _needs_sending(one, rows.get(one.person_id), name)]
        # A large course gets longer batches, so that reading stays a fixed share of the time.
        reading = time.monotonic() - started
        seconds = max(BATCH_SECONDS, min(4 * reading, CLIENT_SECONDS - 3 * reading))
        answers = _send(client, transfer, [(one, rows[one.person_id]) for one in unsent], seconds)
        after = replace(before, results=client.results(transfer.column_url)) if answers else before
    # Only now is it known that the errors were about single grades, and not an outage.
    for grade, row, error in answers:
        _record(grade, row, after, error)


def _prepare_column(client: Client, transfer: Transfer, tag: str) -> bool:
    """Create the grade column if needed. Return True if the platform reports its maximum grade."""
    try:
        if not transfer.column_url:
            url = client.create_column(transfer.column_label, transfer.maximum, tag)
            work.renew_lease(transfer, column_url=url)
        maximum = client.column(transfer.column_url).maximum
    except PlatformError as error:
        if error.status in (403, 404):
            hint = "The column may have been deleted there, or the course may have ended."
            raise Refusal(f"{error} {hint}") from None
        raise
    if maximum and rounded(maximum) != transfer.maximum:
        raise Refusal("The column's maximum changed after the preview. Send the grades again.")
    return bool(maximum)


def _needs_sending(grade: SentGrade, row: Row | None, platform: str) -> bool:
    """Return True if `grade` must still be sent. Otherwise set it to CONFIRMED or LEFT_OUT."""
    grade.seen = row.old if row else None
    if row is None or row.obstacle or row.value != grade.value:
        _leave_out(grade, "The grade or the section changed after the preview. Send it again.")
    elif row.is_current or (row.fingerprint != grade.previewed and row.old == grade.value):
        _confirm(grade)
    elif row.fingerprint != grade.previewed:
        shown = "no grade" if row.old is None else plain(row.old)
        _leave_out(grade, f"The grade in {platform} changed after the preview, to {shown}.")
    return grade.state == State.WAITING


def _send(
    client: Client, transfer: Transfer, unsent: list[tuple[SentGrade, Row]], seconds: float
) -> list[tuple[SentGrade, Row, PlatformError | None]]:
    answers: list[tuple[SentGrade, Row, PlatformError | None]] = []
    end = time.monotonic() + seconds
    for grade, row in unsent:
        if answers and time.monotonic() > end:
            break
        assert row.value is not None  # noqa: S101 - `_needs_sending` has excluded obstacles
        work.renew_lease(transfer)  # stops a worker whose transfer is deleted or taken over
        try:
            client.send(
                transfer.column_url, row.person.lti_id, row.value, transfer.maximum, row.comment
            )
        except PlatformUnavailable:
            grade.failures += 1  # the next batch starts with the others
            raise
        except PlatformError as error:
            answers.append((grade, row, error))
        else:
            answers.append((grade, row, None))
    return answers


def _record(grade: SentGrade, row: Row, after: Comparison, error: PlatformError | None) -> None:
    name, now = after.section.platform, after.grade_of(row.person)
    grade.seen = now
    if now == grade.value and (error is None or now != row.old):
        _confirm(grade)
    elif error:
        grade.failures += 1
        usual = _REJECTIONS.get(error.status, _OTHER_REJECTION)
        attempts, hint = _PRODUCT_REJECTIONS.get((name.product, error.status), usual)
        if grade.failures >= attempts:
            _leave_out(grade, f"{error} {hint}".strip())
    elif now is None:
        _leave_out(grade, f"{name} accepted the grade, but does not show it.")
    elif now == row.old and now != after.maximum:
        _leave_out(grade, f"{name} kept {plain(now)}. Remove the teacher's override there.")
    else:
        grade.stored = now if now == after.maximum else grade.stored
        _leave_out(grade, f"{name} stored {plain(now)} instead.")


def _confirm(grade: SentGrade) -> None:
    grade.state, grade.stored = State.CONFIRMED, grade.value


def _leave_out(grade: SentGrade, reason: str) -> None:
    if grade.state == State.WAITING:
        grade.state, grade.reason = State.LEFT_OUT, reason
