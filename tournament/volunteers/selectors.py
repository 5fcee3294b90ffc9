"""Queries for the volunteers who may receive work and for the hosts that are online.

A client contacts the server every `VOLUNTEER_POLL` seconds, whether or not it has work.
"""

from __future__ import annotations

import time
from typing import Any

from django.conf import settings
from django.db.models import Q, QuerySet

from tournament.domain.accounts.models import Role
from tournament.domain.courses.models import TEACHING, AnyCourse, DeletedTournament, Enrolment
from tournament.domain.tournaments.models import Tournament

from .models import Host, Volunteer


def admitted(user: str = "") -> Q:
    """Return a filter for users who may compute for at least one course.

    `user` is the lookup path from the queried model to the user. Leave it empty when querying
    users.
    """
    prefix = f"{user}__" if user else ""
    invited = Q(**{f"{prefix}role": Role.INSTRUCTOR}) | Q(**{f"{prefix}volunteer__admitted": True})
    return invited & Q(**{f"{prefix}is_active": True})


def admitted_to(course: AnyCourse) -> Q:
    """Return a filter for rows whose `user` teaches the course or is admitted as its volunteer."""
    teaching = Enrolment.objects.filter(course=course, role__in=TEACHING).values("user")
    approved = Volunteer.objects.filter(courses=course, admitted=True).values("user")
    return (Q(user__in=teaching) | Q(user__in=approved)) & Q(user__is_active=True)


def visible_to(course: AnyCourse) -> Q:
    """Return a filter for rows whose `user` is visible to this course's instructors.

    A user is visible in any of these cases:

    - The user may compute for this course.
    - The user is enrolled in this course, and the course is not archived.
    - The user has asked this course for approval.
    - The user is not enrolled in any unarchived course, and has asked none.
    """
    enrolled = Enrolment.objects.filter(has_left=False, course__archived_at=None)
    own = enrolled.filter(course=course).values("user")
    offering = Volunteer.objects.filter(offered_to=course).values("user")
    is_known = admitted_to(course) | Q(user__in=own) | Q(user__in=offering)
    asked = Volunteer.offered_to.through.objects.filter(course__archived_at=None)
    is_elsewhere = Q(user__in=enrolled.values("user")) | Q(user__in=asked.values("volunteer__user"))
    return is_known | ~is_elsewhere


def other_courses_batches(course: AnyCourse) -> QuerySet[Tournament, Any]:
    """Return a subquery for the BOINC batch names (tournament slugs) of all other courses.

    Deleted tournaments are included, because their workunits remain until they are purged.
    """
    others = Tournament.objects.exclude(course=course).order_by().values("slug")
    return others.union(DeletedTournament.objects.values("slug")).order_by()


MIN_OFFLINE_SECONDS = 300.0
"""A host is offline after this many seconds without a request, or four poll intervals if longer."""


def is_online(last_rpc: float) -> bool:
    """Return True if a host whose last request was at `last_rpc` (a Unix timestamp) is online."""
    return last_rpc > _online_cutoff()


def online_filter() -> Q:
    return Q(last_rpc__gt=_online_cutoff())


def available_hosts() -> QuerySet[Host]:
    """Return the approved volunteers' hosts that are online and not blocked."""
    found = Host.objects.filter(online_filter(), admitted("user"), merged_into=0, distrusted="")
    return found.filter(user__isnull=False)


def _online_cutoff() -> float:
    return time.time() - max(MIN_OFFLINE_SECONDS, 4.0 * settings.VOLUNTEER_POLL)
