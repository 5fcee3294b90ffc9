"""Account operations: signing up, finding a user, appointing an instructor, changing an email."""

from __future__ import annotations

from django.db import transaction

from tournament.core.errors import Refusal
from tournament.domain.accounts.addresses import account_with, is_only_typed
from tournament.domain.accounts.models import User
from tournament.domain.courses import activity
from tournament.domain.courses.enrolment import appoint, owners_of
from tournament.domain.courses.models import Course, CourseRole, role_with_article


class UnknownPerson(Refusal, LookupError):
    """Raised when no account has the given username or email address."""


def sign_up(*, username: str, email: str, password: str | None) -> User:
    """Create a student account. Raises ValidationError for an invalid or taken name or email."""
    user = User(username=username, email=email)
    user.set_password(password)
    user.full_clean()
    user.save()
    return user


def find_person(name: str) -> User:
    """Return the account with this username or proved email address, or raise UnknownPerson.

    Raises a plain Refusal if an account has only typed the address. The message does not name that
    account, which may be an impostor's.
    """
    wanted = name.strip().lower()
    if "@" not in wanted:
        user = User.objects.filter(is_placeholder=False, username=wanted).first()
    elif (user := account_with(wanted)) is None and is_only_typed(wanted):
        raise Refusal(
            f"Nobody has confirmed the address {wanted}. Ask the person for their username, and"
            " use that instead."
        )
    if user is None:
        raise UnknownPerson(
            f"No account matches {name.strip()}. Look up the username on the People tab."
        )
    return user


def make_instructor(*, name: str, course: Course | None = None, owner: bool = False) -> User:
    """Make the user with this username or email address an instructor of a course.

    The course defaults to the oldest one that is not archived. The user becomes an owner if `owner`
    is set or the course has no owner yet. An existing owner stays an owner.
    """
    user = find_person(name)
    courses = Course.objects.filter(deleted_at=None)
    where = course or courses.filter(archived_at=None).first() or courses[0]
    owners = owners_of(where)
    owns = owner or not owners or user.pk in owners
    role = CourseRole.OWNER if owns else CourseRole.INSTRUCTOR
    with transaction.atomic():
        is_new = not where.enrolments.filter(user=user, role=role).exists()
        appoint(course=where, user=user, role=role)
        if is_new:  # The log needs an actor, and the operator has no account.
            sentence = f"Was made {role_with_article(role)} by the site's operator."
            activity.log(where, user, sentence)
    return user


def change_email(*, user: User, email: str) -> None:
    """Give the user an unproved address. Raises ValidationError if it is invalid or taken."""
    before, user.email = user.email, email
    user.full_clean()
    if user.email != before:
        user.email_is_proved = False
        user.save(update_fields=["email", "email_is_proved"])
