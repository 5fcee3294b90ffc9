"""Notifications and to-do items about grades that are missing in the learning platform."""

from __future__ import annotations

from django.db import transaction
from django.urls import reverse

from tournament.classroom.grades.models import Grading
from tournament.core.obstacles import Obstacle
from tournament.core.plurals import listed
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course, GradesSent
from tournament.domain.tournaments.selectors import TodoItem
from tournament.results.notices.mail import STUCK_PREFIX
from tournament.results.notices.services import Notification, notify_staff

from . import connections
from .models import Transfer
from .status import Progress, is_sent_in_total, progress


def notify_if_incomplete(ending: Transfer) -> None:
    """If grades are unsent when the last transfer ends, notify the instructors.

    They may have left the page that shows the progress.
    """
    course, key = ending.connection.course, ending.grading_id
    outcome = progress(course, [key]).get(key)
    if not outcome or ending.is_superseded:
        return
    if outcome.gaps and all(one.is_over or one == ending for one in outcome.transfers):
        title, path = ending.column_label[:60], outcome.url.removeprefix("/")
        notice = Notification(f"transfer-{ending.pk}", title, f"{outcome}.", path, "View reasons")
        notify_staff(course.pk, notice)


@transaction.atomic
def notify_of_wait(transfer: Transfer, obstacles: list[Obstacle]) -> None:
    """Notify the instructors once of each obstacle that arose after they started a transfer."""
    course = lock(transfer.connection.course, even_archived=True)
    path = reverse("grades:gradebook").removeprefix("/")
    for one in obstacles:
        text = f"Sending to {transfer.connection.platform} is waiting. {one}"
        key, title = f"{STUCK_PREFIX}-send-{one.key}", transfer.column_label[:60]
        notify_staff(course.pk, Notification(key, title, text, path, "View gradebook"))


def todo_items(
    course: Course,
    gradings: list[Grading],
    sent: dict[int | None, Progress] | None = None,
    *,
    is_final: bool = False,
) -> list[TodoItem]:
    """Return to-do items for released grades that are unsent or missing in the learning platform.

    `sent` is the course's `progress`, if already loaded. Set `is_final` before archiving, to
    include missing grades that need no action, such as an excused student's.
    """
    gradings = [one for one in gradings if one.published_at]
    if not (gradings and (sections := connections.of_course(course))):
        return []
    sent, link = progress(course) if sent is None else sent, f"Send to {sections[0].platform}"
    items = [
        TodoItem(
            f"“{one.name}” needs to be sent again: {one}."
            if one.outdated
            else f"{one.name}: {one}.",
            one.url,
            link=link,
        )
        for one in sent.values()
        if one.needs_action or (is_final and one.gaps)
    ]
    is_covered = course.grades_sent == GradesSent.TOTAL and None in sent
    if not is_covered and any(one.grade_scopes for one in sections):
        unsent = [one for one in gradings if one.pk not in sent]
        if names := listed([f"“{one}”" for one in unsent]):
            text = f"The {names} grades have not been sent to {sections[0].platform}."
            key = [] if is_sent_in_total(course, unsent[0], sent) else [unsent[0].pk]
            items.append(TodoItem(text, reverse("grades:send", args=key), link=link))
    return items
