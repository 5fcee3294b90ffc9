"""Posting, editing and deleting a course's announcements.

Every function raises Refusal if the course is archived.
"""

from __future__ import annotations

from uuid import UUID

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from tournament.core.errors import EditConflict, Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course

from .models import Announcement, Notice
from .services import Notification, notify_users


@transaction.atomic
def post(*, course: Course, by: User, title: str, text: str, form_key: UUID) -> None:
    """Post an announcement and notify everyone else in the course.

    Nothing happens if the form with `form_key` has already been posted.
    """
    lock(course)
    if Announcement.objects.filter(form_key=form_key).exists():
        return
    row = course.announcements.create(author=by, title=title, text=text, form_key=form_key)
    _log(row, by, "Posted")
    notification = Notification(
        _key(row), "Announcement", title, f"announcements/{row.pk}/", "Read"
    )
    readers = course.enrolments.filter(has_left=False).exclude(user=by)
    notify_users(course.pk, dict.fromkeys(readers.values_list("user", flat=True), notification))


@transaction.atomic
def edit(*, announcement: Announcement, by: User, title: str, text: str, revision: int) -> None:
    """Change an announcement without notifying anyone again.

    `revision` is the revision that the editor saw. Raises EditConflict if it is out of date.
    """
    row = _locked(announcement)
    if (row.title, row.text) == (title, text):
        return
    if row.revision != revision:
        raise EditConflict(
            "Someone else edited this announcement after you opened it. Their version is shown"
            " below. Save again to replace it with yours."
        )
    row.title, row.text, row.edited_at, row.revision = title, text, timezone.now(), revision + 1
    row.save()
    _log(row, by, "Edited")
    _notices(row).update(sentence=title)


@transaction.atomic
def delete(*, announcement: Announcement, by: User) -> None:
    row = _locked(announcement)
    _log(row, by, "Deleted")
    _notices(row).delete()
    row.delete()


def _locked(announcement: Announcement) -> Announcement:
    lock(announcement.course_id)
    row = Announcement.objects.filter(pk=announcement.pk).first()
    if row is None:
        raise Refusal("This announcement has been deleted.")
    return row


def _key(announcement: Announcement) -> str:
    return f"announcement-{announcement.form_key}"


def _notices(announcement: Announcement) -> QuerySet[Notice]:
    return Notice.objects.filter(key=_key(announcement))


def _log(announcement: Announcement, by: User, verb: str) -> None:
    sentence = f"{verb} the announcement “{announcement}”."
    CourseEvent.objects.create(course_id=announcement.course_id, actor=by, sentence=sentence)
