"""Entries about people in a course's activity log."""

from __future__ import annotations

from tournament.core.sentences import Sentence, mention
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Course


def log(course: Course, by: User | None, *sentences: str) -> None:
    """Log the actions of `by`, if there is such a user. The caller must hold the course's lock."""
    if by is not None:
        event = course.events.model
        rows = (event(course=course, actor=by, **event.columns(one)) for one in sentences)
        event.objects.bulk_create(rows, 500)


def name_in(course: Course, user: User) -> Sentence:
    """Return the name that staff know the user by, in a form that deleting the account erases."""
    person = course.enrolments.filter(user=user).select_related("user").first()
    return mention(user, name=str(person or user))
