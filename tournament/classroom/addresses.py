"""Giving an account the roster entries that list its proved email address."""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress

from django.db import transaction
from django.db.models import QuerySet

from tournament.classroom.courses.members import claim_roster_entry
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.enrolled_people import unclaimed_entries
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course, CourseRole, Enrolment


def claim_own_entries(
    user: User, *, staff_too: bool = False, except_in: Course | None = None
) -> None:
    """Give the user the unclaimed roster entries that have their proved address.

    Pass `staff_too` only if the user has just read an email at that address. Staff hand out
    invitation links, and some platforms let users edit their address, so those proofs give no role.
    """
    if not (address := user.proved_address):
        return
    settle_links(user, [address])
    entries = unclaimed_entries().filter(email=address).exclude(course=except_in)
    claim_entries(user, entries if staff_too else entries.filter(role=CourseRole.STUDENT))


def claim_entries(user: User, entries: QuerySet[Enrolment]) -> None:
    for entry in entries:
        with suppress(Refusal):  # the user is already on that course's roster
            claim_roster_entry(entry=entry, user=user)


def settle_links(user: User, proved: Collection[str]) -> None:
    """Take the user off the lists of unproved links, where one of these addresses made the link."""
    for person in user.enrolments.filter(unproved_email__in=proved, course__deleted_at=None):
        with transaction.atomic():
            lock(person.course_id, even_archived=True)
            Enrolment.objects.filter(pk=person.pk).update(unproved_email="")
