"""Queries for the notifications that pages show to a user."""

from __future__ import annotations

from django.db.models import QuerySet

from tournament.domain.courses.models import Course
from tournament.domain.tournaments.visibility import public_jobs

from .mail import DEADLINE_PREFIX
from .models import Notice


def notices_of(user: int, course: Course) -> QuerySet[Notice]:
    """Return a user's visible notifications in a course, newest first.

    Deadline reminders are excluded, because the pages already show the deadlines.
    """
    own = Notice.objects.filter(public_jobs(), user=user, course=course)
    return own.exclude(key__startswith=DEADLINE_PREFIX)


def unread(user: int, course: Course) -> QuerySet[Notice]:
    return notices_of(user, course).filter(is_read=False)
