"""Publishing the grades of a grading scheme.

Every function raises Refusal if the course is archived.
"""

from __future__ import annotations

from django.db import transaction
from django.utils import timezone

from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import lock
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Tournament
from tournament.results.notices.services import Notification, notify_users

from .models import Grade, Grading
from .selectors import preview_of, publication_blocker


@transaction.atomic
def publish(*, grading: Grading, seen: str, actor: User) -> int:
    """Store the current grades, and notify the students whose grade is new or has changed.

    Returns the number of grades that were added, changed or removed.

    `seen` is the hash of the grades that the instructor previewed. Raises Refusal if the grades
    have changed since then. Also raises Refusal if `publication_blocker` finds a problem, such as
    an unfinished tournament.
    """
    course = lock(grading.tournament.course_id)
    lock_rows(Tournament.objects.filter(pk=grading.tournament_id))
    grading = Grading.objects.get(pk=grading.pk)
    if problem := publication_blocker(grading):
        raise Refusal(problem)
    preview = preview_of(grading)
    if preview.digest != seen:
        raise Refusal(
            "The grades have changed since you opened this page. Review them and publish again."
        )
    grading.grades.all().delete()
    Grade.objects.bulk_create(preview.grades, batch_size=200)
    grading.published_at = timezone.now()
    grading.save(update_fields=["published_at"])
    message = f"Published the “{grading}” grades ({len(preview.changes)} new or changed)."
    event = record(tournament=grading.tournament, actor=actor, action="grade", sentence=message)
    notifications = {}
    for change in preview.changes:  # omit the grade itself, which must not be emailed
        text = "Your grade has changed." if change.old else "Your grade has been published."
        notifications[change.person.user_id] = Notification(
            f"event-{event.pk}", grading.name, text, "my-team/grades/", "View grade"
        )
    notify_users(course.pk, notifications)
    return len(preview.changes)
