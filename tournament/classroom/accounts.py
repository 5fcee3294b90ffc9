"""What changes accounts."""

from __future__ import annotations

from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import appoint, owners_of
from tournament.domain.courses.models import FIRST, Course, CourseRole


class UnknownPerson(Refusal, LookupError):
    """Nobody has this user name or address."""


def sign_up(*, username: str, email: str, password: str) -> User:
    """Makes a student; raises ValidationError if name or address are bad or taken."""
    user = User(username=username, email=email)
    user.set_password(password)
    user.full_clean()
    user.save()
    return user


def find_person(name: str) -> User:
    """The account with this user name or e-mail address; raises UnknownPerson."""
    wanted = name.strip().lower()
    field = "email" if "@" in wanted else "username"
    user = User.objects.filter(is_placeholder=False, **{field: wanted}).first()
    if user is None:
        raise UnknownPerson(
            f"No account matches {name.strip()}. Look up the username on the People tab."
        )
    return user


def make_instructor(*, name: str, course: Course | None = None, owner: bool = False) -> User:
    """Of the oldest course that is not archived, unless one is named; its first one owns it."""
    user = find_person(name)
    where = course or Course.objects.filter(archived_at=None).first() or FIRST
    owners = owners_of(where)
    owns = owner or not owners or user.pk in owners
    appoint(course=where, user=user, role=CourseRole.OWNER if owns else CourseRole.INSTRUCTOR)
    return user


def change_email(*, user: User, email: str) -> None:
    """Changes the address; raises ValidationError if it is bad or taken."""
    user.email = email
    user.full_clean()
    user.save(update_fields=["email"])
