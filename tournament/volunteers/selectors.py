"""Whose hosts get work.

Which hosts are here: clients with or without work call every VOLUNTEER_POLL seconds.
"""

from __future__ import annotations

import time
from typing import Any

from django.conf import settings
from django.db.models import Q, QuerySet

from tournament.domain.accounts.models import Role
from tournament.domain.courses.models import TEACHING, AnyCourse, Enrolment
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import LIVE_STATES

from .models import Volunteer


def admitted(user: str = "") -> Q:
    """A condition: the person at `user` (a path of lookups) may compute for some course."""
    at = f"{user}__" if user else ""
    invited = Q(**{f"{at}role": Role.INSTRUCTOR}) | Q(**{f"{at}volunteer__admitted": True})
    return invited & Q(**{f"{at}is_active": True})


def admitted_to(course: AnyCourse) -> Q:
    """A condition on rows with a `user`: they may compute for this course."""
    teaching = Enrolment.objects.filter(course=course, role__in=TEACHING).values("user")
    let_in = Volunteer.objects.filter(courses=course, admitted=True).values("user")
    return (Q(user__in=teaching) | Q(user__in=let_in)) & Q(user__is_active=True)


def known_to(course: AnyCourse) -> Q:
    """The same for whom its instructors see: all but the people of other running courses."""
    enrolled = Enrolment.objects.filter(has_left=False, course__archived_at=None)
    own = enrolled.filter(course=course).values("user")
    return admitted_to(course) | Q(user__in=own) | ~Q(user__in=enrolled.values("user"))


def batches_for(user: int) -> frozenset[str]:
    """The slugs of the live tournaments that somebody's hosts may play. One query."""
    teaches = Enrolment.objects.filter(user=user, role__in=TEACHING).values("course")
    let_in = Volunteer.objects.filter(user=user).values("courses")
    theirs = Tournament.objects.filter(Q(course__in=teaches) | Q(course__in=let_in))
    return frozenset(theirs.filter(state__in=LIVE_STATES).values_list("slug", flat=True))


def foreign_batches(course: AnyCourse) -> QuerySet[Tournament, Any]:
    """The slugs of the other courses' tournaments, as a subquery."""
    return Tournament.objects.exclude(course=course).values("slug")


SHORTEST = 300.0
"""A host is away after so many seconds without a call, or after four calls that did not come."""


def is_here(last_rpc: float) -> bool:
    """Whether a host that called last at that time (seconds since the epoch) is here."""
    return last_rpc > _limit()


def here() -> Q:
    """Condition on hosts that are here."""
    return Q(last_rpc__gt=_limit())


def _limit() -> float:
    return time.time() - max(SHORTEST, 4.0 * settings.VOLUNTEER_POLL)
