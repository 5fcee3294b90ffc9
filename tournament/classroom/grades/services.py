"""Keeping rules, and publishing their grades. Each raises Refusal."""

from __future__ import annotations

from django.db import transaction
from django.utils import timezone

from tournament.core.database.locks import hold
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import lock
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Tournament
from tournament.results.notices.services import News, tell

from .models import Grade, Grading
from .selectors import obstacle, preview_of


@transaction.atomic
def save(*, grading: Grading, **fields: object) -> None:
    """What was published stays as it is."""
    lock(grading.tournament.course_id)
    for name, value in fields.items():
        setattr(grading, name, value)
    grading.save(update_fields=fields if grading.pk else None)


@transaction.atomic
def publish(*, grading: Grading, seen: str, actor: User) -> int:
    """`seen` is the seal of the preview. Returns how many grades are new, other or gone."""
    course = lock(grading.tournament.course_id)
    hold(Tournament.objects.filter(pk=grading.tournament_id))
    grading = Grading.objects.get(pk=grading.pk)
    if why := obstacle(grading):
        raise Refusal(why)
    preview = preview_of(grading)
    if preview.seal != seen:
        raise Refusal(
            "The grades have changed since you opened this page. Review them and publish again."
        )
    grading.grades.all().delete()
    Grade.objects.bulk_create(preview.grades, batch_size=200)
    grading.published_at = timezone.now()
    grading.save(update_fields=["published_at"])
    sentence = f"Published the “{grading}” grades ({len(preview.changes)} new or changed)."
    event = record(tournament=grading.tournament, actor=actor, action="grade", sentence=sentence)
    news = {}
    for change in preview.changes:  # without the grade, which is not for a mail
        words = "Your grade has changed." if change.old else "Your grade has been published."
        news[change.person.user_id] = News(
            f"event-{event.pk}", grading.name, words, "my-team/grades/", "View grade"
        )
    tell(course.pk, news)
    return len(preview.changes)


@transaction.atomic
def remove(*, grading: Grading, actor: User) -> None:
    """With its grades."""
    lock(grading.tournament.course_id)
    sentence = f"Deleted the grading scheme “{grading}” and its grades."
    record(tournament=grading.tournament, actor=actor, action="grade", sentence=sentence)
    grading.delete()
