"""Queries for the notifications that pages show to a user."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Entry
from tournament.domain.tournaments.visibility import public_jobs

from .mail import DEADLINE_PREFIX
from .models import Notice
from .result_notifications import ERROR_PREFIX, RANK_PREFIX

MAX_UNREAD_SHOWN = 3


def notices_of(user: int, course: Course) -> QuerySet[Notice]:
    """Return a user's visible notifications in a course, newest first.

    Deadline reminders are excluded, because the pages already show the deadlines.
    """
    own = Notice.objects.filter(public_jobs(), user=user, course=course)
    return own.exclude(key__startswith=DEADLINE_PREFIX)


def unread(user: int, course: Course) -> QuerySet[Notice]:
    return notices_of(user, course).filter(is_read=False)[:MAX_UNREAD_SHOWN]


def unread_besides_results(user: int, course: Course, shown: Entry | None) -> QuerySet[Notice]:
    """Return the unread notifications for a page that reports the team's results itself.

    This omits the notifications about errors, and the one about the rank of the entry `shown`.
    """
    repeated = Q(key__startswith=ERROR_PREFIX)
    # The notification about a rank links to a match only if it also reports errors.
    repeated |= Q(key__startswith=RANK_PREFIX, path__startswith="matches/")
    if shown:
        repeated |= Q(key=f"{RANK_PREFIX}{shown.pk}")
    return notices_of(user, course).filter(~repeated, is_read=False)[:MAX_UNREAD_SHOWN]
