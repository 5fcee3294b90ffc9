"""Reading a learning platform's grade column, to correct the site's record of sent grades.

A grade is marked as missing only if the column lacks it. A student's absence from the member list
is not enough, because Moodle keeps the grades when an enrolment ends, but drops them when it is
deleted.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence
from contextlib import suppress
from decimal import Decimal
from functools import cached_property
from typing import TYPE_CHECKING

from django.db import transaction

from tournament.classroom.marks.text import plain, rounded
from tournament.core.errors import Refusal
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course, Enrolment

from .comparison import Comparison, Row
from .messages import Column
from .models import SentGrade, Transfer

if TYPE_CHECKING:
    from .remote.services import Client

OPTIONAL_SECONDS = 10.0
"""The time after which a page starts reading no further column that it can do without."""
State = SentGrade.State


class ColumnReader:
    """Reads a learning platform's grade columns while one page is rendered.

    Load the `Transfer` row before reading its column, or grades sent in between would look lost.
    """

    def __init__(self, course: Course) -> None:
        self._course, self._seconds = course, OPTIONAL_SECONDS

    @cached_property
    def people(self) -> dict[int, Enrolment]:
        return {one.pk: one for one in self._course.enrolments.select_related("user")}

    def read(
        self, client: Client, column: Column, transfer: Transfer | None, most: Decimal
    ) -> Comparison:
        """Read a column's grades. They are out of `most` if the platform gives no maximum."""
        earlier = {one.person_id: one for one in transfer.grades.all()} if transfer else {}
        comparison = Comparison(
            client.connection,
            rounded(column.maximum or most),
            client.results(column.url) if column.url else {},
            is_maximum_known=bool(column.maximum),
            earlier=earlier,
        )
        if transfer and transfer.is_over:
            self._record(comparison)
        return comparison

    def try_read(
        self, client: Client, column: Column, transfer: Transfer | None
    ) -> Comparison | None:
        started, most = time.monotonic(), column.maximum or (transfer and transfer.maximum)
        try:
            return self.read(client, column, transfer, most) if most and self._seconds > 0 else None
        except Refusal:
            return None
        finally:
            self._seconds -= time.monotonic() - started

    def read_all(self, client: Client) -> None:
        """Read every column to which this section's grades were sent, ignoring failures."""
        transfers = list(client.connection.transfers.filter(is_superseded=False))
        with suppress(Refusal):
            columns = {one.url: one for one in client.columns()} if transfers else {}
            for one in transfers:
                if one.column_url in columns:
                    self.try_read(client, columns[one.column_url], one)

    def record_deleted(self, transfers: Sequence[Transfer]) -> None:
        grades = SentGrade.objects.filter(transfer__in=transfers, state=State.CONFIRMED)
        if transfers and grades.exists():
            with transaction.atomic():
                lock(self._course, even_archived=True)
                platform = transfers[0].connection.platform
                grades.withdraw(f"The column has been deleted in {platform}.")

    def _record(self, comparison: Comparison) -> None:
        if changed := list(self._corrected(comparison)):
            with transaction.atomic():
                lock(self._course, even_archived=True)
                fields = ["state", "reason", "value", "seen"]
                SentGrade.objects.bulk_update(changed, fields, batch_size=100)

    def _corrected(self, comparison: Comparison) -> Iterable[SentGrade]:
        for key, sent in comparison.earlier.items():
            if not ((person := self.people.get(key)) and person.lti_id):
                continue
            row, before = comparison.row(person), (sent.state, sent.seen)
            sent.seen = comparison.grade_of(person, sent.transfer.maximum)
            if not sent.reason and sent.value is None:  # an earlier version's row of an absentee
                sent.value = sent.stored
            if sent.state == State.CONFIRMED and not row.is_intact:
                sent.state, sent.reason = State.LEFT_OUT, _loss(row, comparison)
            elif sent.state == State.LEFT_OUT and row.is_intact and sent.stored == sent.value:
                sent.state, sent.reason = State.CONFIRMED, ""
            if (sent.state, sent.seen) != before:
                yield sent


def _loss(row: Row, comparison: Comparison) -> str:
    platform = comparison.section.platform
    if row.old is None:
        return f"The grade has been removed in {platform}."
    if row.old == row.stored:
        return f"The column's maximum has changed in {platform}. Send the grades again."
    return f"The grade has been changed in {platform}, to {plain(row.old)}."
