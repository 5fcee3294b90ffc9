"""Creating notifications. Call these functions in the same transaction as the event to report."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.db import transaction
from django.utils import timezone

from tournament.core.background import work_queue
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Membership
from tournament.domain.courses.models import TEACHING, Enrolment

from . import mail
from .models import Notice, NoticeMail

BATCH_SIZE = 200


@dataclass(frozen=True)
class Notification:
    """The content of a notification: the `Notice` fields that are the same for all recipients."""

    key: str
    title: str
    sentence: str
    path: str
    link_words: str
    tournament_id: int | None = None
    finished_at: datetime | None = None

    def columns(self) -> dict[str, Any]:
        return vars(self) | Notice.columns(self.sentence)


def notify_teams(course: int, notifications: Mapping[int, Notification]) -> None:
    """Notify the current members of teams. `notifications` is keyed by team ID."""
    members = Membership.objects.filter(team__in=notifications).values_list("user", "team")
    notify_users(course, {user: notifications[team] for user, team in members})


def notify_staff(course: int, notification: Notification) -> None:
    """Notify the course's owners and instructors."""
    staff = Enrolment.objects.filter(course=course, role__in=TEACHING, has_left=False)
    notify_users(course, dict.fromkeys(staff.values_list("user", flat=True), notification))


def notify_users(
    course: int, notifications: Mapping[int, Notification], *, update_existing: bool = False
) -> None:
    """Store a notification for each user ID in `notifications`, and queue emails for subscribers.

    A user who already has a notification with the same `key` gets no second one and no email. With
    `update_existing`, the text of the existing notification is updated.
    """
    people = User.objects.filter(
        pk__in=notifications, is_active=True, is_placeholder=False
    ).in_bulk()
    existing = Notice.objects.filter(key__in={one.key for one in notifications.values()}).order_by(
        "pk"
    )
    for notice in existing.all():
        new = notifications.get(notice.user_id)
        if new and new.key == notice.key:
            people.pop(notice.user_id, None)
            if update_existing:
                _update_notice(notice, new)
    fresh = [
        Notice(user_id=user, course_id=course, **notifications[user].columns()) for user in people
    ]
    Notice.objects.bulk_create(fresh, batch_size=BATCH_SIZE, ignore_conflicts=True)
    wanted = {
        user: notifications[user].key
        for user in people
        if mail.is_subscribed(people[user], notifications[user].key)
    }
    if wanted:
        mails = [NoticeMail(notice=one) for one in existing if wanted.get(one.user_id) == one.key]
        NoticeMail.objects.bulk_create(mails, batch_size=BATCH_SIZE, ignore_conflicts=True)
        transaction.on_commit(lambda: work_queue.wake_next(mail.KIND))


def _update_notice(notice: Notice, notification: Notification) -> None:
    row = Notice.objects.filter(pk=notice.pk)
    columns = notification.columns()
    if notice.sentence != columns["sentence"]:
        row.update(**columns, is_read=False, told_at=timezone.now())
    elif notice.path != notification.path:
        row.update(path=notification.path)
