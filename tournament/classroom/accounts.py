"""Account operations: signing up, finding a user, appointing an instructor, changing an email."""

from __future__ import annotations

from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import appoint, owners_of
from tournament.domain.courses.models import Course, CourseRole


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
    """Return the account with this username or email address, or raise UnknownPerson."""
    wanted = name.strip().lower()
    field = "email" if "@" in wanted else "username"
    user = User.objects.filter(is_placeholder=False, **{field: wanted}).first()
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
    appoint(course=where, user=user, role=CourseRole.OWNER if owns else CourseRole.INSTRUCTOR)
    return user


def change_email(*, user: User, email: str) -> None:
    """Change the user's email address. Raises ValidationError if it is invalid or taken."""
    user.email = email
    user.full_clean()
    user.save(update_fields=["email"])
