"""The secret link with which a class joins a private course."""

from __future__ import annotations

from django.db import transaction

from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.ranking import has_roster
from tournament.domain.courses.enrolment import exclusion_reason, lock
from tournament.domain.courses.models import Course, Enrolment, new_join_token

LINK_RESET = "The link is incomplete or has been reset. Ask your instructor for the current one."


def find_course(token: str) -> Course | None:
    return Course.objects.filter(join_token=token, deleted_at=None).first() if token else None


@transaction.atomic
def join(*, course: Course, user: User) -> None:
    """Enrol a user who has opened the link of `course`. Raises Refusal.

    Until the course has a roster, the link is how staff name the class. Those who join by then stay
    in the class, so that adding one student by a roster does not unrank all the others.
    """
    row = lock(course)
    if row.join_token != course.join_token:
        raise Refusal(LINK_RESET)
    if why := exclusion_reason(row, user, has_link=True):
        raise Refusal(why)
    defaults = {"is_admitted": not has_roster(row)}
    Enrolment.objects.get_or_create(course=row, user=user, defaults=defaults)


@transaction.atomic
def reset(*, course: Course, by: User) -> None:
    """Replace the link. Those who have joined stay in the course."""
    row = lock(course)
    row.join_token = new_join_token()
    row.save(update_fields=["join_token"])
    row.events.create(actor=by, sentence="Reset the course link.")
