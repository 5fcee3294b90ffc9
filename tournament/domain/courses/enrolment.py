"""Enrolling users in a course and changing their roles."""

from __future__ import annotations

from typing import Any

from django.db import transaction

from tournament.core.errors import Refusal
from tournament.core.sentences import mention
from tournament.domain.accounts.models import Role, User
from tournament.domain.courses import activity
from tournament.domain.courses.models import (
    TEACHING,
    AnyCourse,
    Course,
    CourseRole,
    Enrolment,
    key_of,
    role_with_article,
)

ARCHIVED = "{} has been archived and is now read-only."
NO_LONGER_IN = "You are no longer in {}. Ask an instructor to add you back."


def lock(course: AnyCourse, *, even_archived: bool = False) -> Course:
    """Lock the course row and return it. Call this before changing a course's people or teams.

    Raises Refusal if the course is deleted, or if it is archived and `even_archived` is false.
    """
    row = Course.objects.select_for_update().filter(pk=key_of(course), deleted_at=None).first()
    if row is None:
        raise Refusal("This course has been deleted.")
    if row.archived_at and not even_archived:
        raise Refusal(ARCHIVED.format(row))
    return row


def enrol_in_only_course(*, instance: User, created: bool, raw: bool, **_: Any) -> None:
    """Enrol a new user automatically if the site has only one active course and anyone may join it.

    This is a `post_save` receiver for `User`.
    """
    courses = list(Course.objects.filter(archived_at=None)[:2]) if created and not raw else []
    if len(courses) == 1 and courses[0].anyone_joins:
        Enrolment.objects.create(course=courses[0], user=instance, role=instance.role)


def exclusion_reason(course: Course, user: User, *, has_link: bool = False) -> str:
    """Return the reason why `user` cannot take part in `course`, or "" if they can.

    `has_link` means that the user has opened the course's secret link.
    """
    known = course.enrolments.filter(user=user).first()
    if known and known.has_left:
        if merge := user.merges.filter(person__course=course).last():
            return (
                f"In {course}, this account was merged into {merge.person.user.username}."
                " Sign in with that account instead."
            )
        return NO_LONGER_IN.format(course)
    if not (known or course.anyone_joins or has_link):
        return (
            f"Only invited people can join {course}. Open the course link or the personal"
            " invitation that your instructor gave you."
        )
    return ""


@transaction.atomic
def enrol(*, course: Course, user: User) -> None:
    """Enrol `user` in `course` at their own request. Raises Refusal if they may not join."""
    if why := exclusion_reason(lock(course), user):
        raise Refusal(why)
    Enrolment.objects.get_or_create(course=course, user=user)


@transaction.atomic
def appoint(*, course: AnyCourse, user: User, role: str, by: User | None = None) -> None:
    """Give `user` a role in `course`, enrolling them if necessary. Raises Refusal if not allowed.

    `by` is the user who makes the change, or None for the site's operator, who needs no permission.
    """
    course = lock(course, even_archived=by is None)
    User.objects.select_for_update().get(pk=user.pk)
    person, is_new = Enrolment.objects.get_or_create(course=course, user=user)
    if role == CourseRole.OWNER and not user.is_active:
        raise Refusal(f"{person} has no active account and cannot be made an owner.")
    check_role_change(person, role, by)
    name, new_role = mention(user, name=str(person)), role_with_article(role)
    if is_new or person.has_left:
        activity.log(course, by, "Added " + name + f" to the course as {new_role}.")
    elif role != person.role:
        was = role_with_article(person.role)
        activity.log(course, by, "Made " + name + f" {new_role} instead of {was}.")
    person.role, person.has_left, person.is_admitted = role, False, True
    person.save(update_fields=["role", "has_left", "is_admitted"])
    sync_user_role(user)


def check_role_change(person: Enrolment, role: str, by: User | None) -> None:
    """Raise Refusal if the user `by` may not give `person` the new `role`.

    The course's only owner cannot be demoted. If the course has owners, only they can add or remove
    an owner. `by` is None for the site's operator, who need not be an owner.
    """
    owners = owners_of(person.course_id)
    if by and owners and by.pk not in owners and CourseRole.OWNER in (role, person.role):
        raise Refusal("Only an owner of the course can add or remove owners.")
    if role != CourseRole.OWNER and owners == {person.user_id}:
        raise Refusal(
            f"{person} is the only owner of {person.course}. Make someone else an owner first."
        )


def owners_of(course: AnyCourse) -> set[int]:
    owners = Enrolment.objects.filter(course=course, role=CourseRole.OWNER, user__is_active=True)
    return set(owners.values_list("user", flat=True))


def sync_user_role(user: User) -> None:
    """Set `user.role` to instructor if the user teaches or owns any course, or else to student."""
    teaches = user.enrolments.filter(role__in=TEACHING).exists()
    user.role = Role.INSTRUCTOR if teaches else Role.STUDENT
    user.save(update_fields=["role"])
