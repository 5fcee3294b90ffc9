"""Admitting volunteers, and managing their public name and BOINC password."""

from __future__ import annotations

from typing import Any

from django.db import transaction
from django.utils import timezone

from tournament.core.database.transactions import atomically
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import TEACHING, AnyCourse, key_of
from tournament.volunteers.account_keys import new_nonce
from tournament.volunteers.events import record
from tournament.volunteers.models import Volunteer, Workunit
from tournament.volunteers.selectors import admitted_to, other_courses_batches

from .abandoned_results import abandon_results, lock_hosts
from .conflicts_of_interest import exclude_from_workunits


def volunteer_of(*, user: User) -> Volunteer:
    """Get or create the user's volunteer profile, admitted to its `automatic_courses`."""
    with transaction.atomic():
        if volunteer := Volunteer.objects.filter(user=user).first():
            return volunteer
        courses = automatic_courses(user)
        admission = {"admitted": True, "admitted_at": timezone.now()} if courses else {}
        volunteer, is_new = Volunteer.objects.get_or_create(
            user=user, defaults={"nonce": new_nonce(), **admission}
        )
        if is_new:
            volunteer.courses.add(*courses)
        return volunteer


def automatic_courses(user: User) -> list[int]:
    """Return the courses that admit the user as a new volunteer without an instructor's approval.

    These are the user's own courses, if joining took an invitation: the course's or the site's
    code. That shows only that the user is no stranger. `code_access` decides what a student gets.
    """
    own = user.enrolments.filter(has_left=False).exclude(role__in=TEACHING)
    known = own if user.invited else own.filter(course__anyone_joins=False)
    return list(known.values_list("course", flat=True))


def offer(*, user: User, course: AnyCourse) -> None:
    """List the user for this course's instructors, and not for those whom the user never asked."""
    volunteer_of(user=user).offered_to.add(key_of(course))


def admit(*, user: User, actor: User, course: AnyCourse) -> None:
    """Allow the user's hosts to receive the course's work. Repeated calls change nothing."""
    with transaction.atomic():
        volunteer = _locked(user)
        if not (volunteer.admitted and volunteer.courses.filter(pk=key_of(course)).exists()):
            volunteer.courses.add(key_of(course))
            _save(volunteer, admitted=True, admitted_by=actor, admitted_at=timezone.now())
            record(action="admit", sentence=f"Approved {user}.", actor=actor, user=user)


def revoke_admission(*, user: User, actor: User, course: AnyCourse) -> None:
    """Revoke the user's admission to compute for the course.

    Their hosts' work for it is reassigned, they get no more, and further results do not count.
    """

    def change() -> None:
        lock_hosts(user=user)
        volunteer = _locked(user)
        if volunteer.admitted:
            volunteer.courses.remove(key_of(course))
            volunteer.exempt_in.remove(key_of(course))
            if not volunteer.courses.exists():
                _save(volunteer, admitted=False, admitted_by=None, admitted_at=None)
            if not volunteer.is_admitted:
                abandon_results(user=user)
            elif not Volunteer.objects.filter(admitted_to(course), user=user).exists():
                had = Workunit.objects.filter(results__user=user)
                in_course = had.exclude(batch__in=other_courses_batches(course))
                exclude_from_workunits({user.pk}, in_course)
            message = f"Revoked approval for {user}."
            record(action="unadmit", sentence=message, actor=actor, user=user)

    atomically(change)


def forget_course(course: AnyCourse) -> None:
    """Revoke every volunteer's admission to a course that is being deleted."""
    links = Volunteer.courses.through.objects
    own = links.filter(course=key_of(course))
    others = links.exclude(course=key_of(course))
    only_here = own.exclude(volunteer__in=others.values("volunteer"))
    Volunteer.objects.filter(pk__in=list(only_here.values_list("volunteer", flat=True))).update(
        admitted=False, admitted_by=None, admitted_at=None
    )
    own.delete()


def set_name_visibility(*, user: User, shows_name: bool) -> None:
    _save(volunteer_of(user=user), shows_name=shows_name)


def reset_password(*, user: User) -> None:
    """Generate a new password for attaching by email. Computers already attached are unaffected."""
    _save(volunteer_of(user=user), nonce=new_nonce())


def _locked(user: User) -> Volunteer:
    volunteer_of(user=user)
    return Volunteer.objects.select_for_update().get(user=user)


def _save(volunteer: Volunteer, **fields: Any) -> None:
    for name, value in fields.items():
        setattr(volunteer, name, value)
    volunteer.save(update_fields=list(fields))
