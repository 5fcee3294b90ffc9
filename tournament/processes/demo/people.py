"""The demo's user accounts: one instructor, one student for each team, and any volunteers."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from copy import copy
from dataclasses import dataclass, replace
from typing import Any

from django.contrib.auth.hashers import get_hasher, make_password

from tournament.classroom import accounts
from tournament.classroom.courses.access import Access
from tournament.classroom.courses.lifecycle import change_course
from tournament.domain.accounts.models import AccessToken, User
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import FIRST, Course, CourseRole, Enrolment

INSTRUCTOR = "ada"
STUDENTS = (
    *("bob", "eve", "vic", "kim", "lee", "max", "noa", "pia", "rio", "sam"),
    *("tia", "uma", "wim", "xia", "yan", "zoe"),
)


class NameTaken(Exception):
    """Raised when a real account has a username that the demo needs."""


@dataclass(frozen=True)
class Login:
    """A demo account's credentials. The plain-text password cannot be retrieved later."""

    username: str
    password: str
    role: str


def instructor() -> User | None:
    return User.objects.filter(username=INSTRUCTOR, is_demo=True).first()


def ensure_accounts(students: int, volunteers: Sequence[str] = ()) -> list[Login]:
    """Create the missing demo accounts and return the credentials of the new ones."""
    names = [INSTRUCTOR, *STUDENTS[:students], *volunteers]
    existing = {user.username: user for user in User.objects.filter(username__in=names)}
    for user in existing.values():
        if not user.is_demo:
            raise NameTaken(
                f"The demo needs the username {user.username}, which belongs to a real account. "
                "Run the demo with a separate data directory: VAR_DIR=/path/to/demo make demo"
            )
    if not User.objects.exists():  # A site with real accounts keeps its course's access.
        change_course(course=Course(pk=FIRST), by=None, **Access.OPEN.course_fields())
    created = [_create_account(name) for name in names if name not in existing]
    return [
        replace(one, role="volunteer") if one.username in volunteers else one for one in created
    ]


def student(number: int) -> User:
    return User.objects.get(username=STUDENTS[number], is_demo=True)


def reset_passwords() -> list[Login]:
    """Reset every demo account's password, revoke its tokens, and return the new credentials."""
    _revoke_tokens()
    return [_set_password(user) for user in User.objects.filter(is_demo=True).order_by("pk")]


def close_accounts() -> int:
    """Deactivate the demo accounts. The course that the demo opened is private again, if unused."""
    _revoke_tokens()
    real = Enrolment.objects.filter(course=FIRST, user__is_demo=False, role=CourseRole.STUDENT)
    if User.objects.filter(is_demo=True, is_active=True).exists() and not real.exists():
        Course.objects.filter(pk=FIRST, is_confirmed=False).update(**Access.ROSTER.course_fields())
    return User.objects.filter(is_demo=True, is_active=True).update(is_active=False)


def _revoke_tokens() -> None:
    AccessToken.objects.filter(user__is_demo=True).delete()


def _create_account(username: str) -> Login:
    user = accounts.sign_up(username=username, email=f"{username}@demo.invalid", password=None)
    if username == INSTRUCTOR:
        accounts.make_instructor(name=username)
    elif username in STUDENTS:
        appoint(course=FIRST, user=user, role=CourseRole.STUDENT)
    User.objects.filter(pk=user.pk).update(is_demo=True)
    user.refresh_from_db()
    return _set_password(user)


def _set_password(user: User) -> Login:
    """Set a password of 72 random bits, which is safe without a slow hash.

    Slow hashes would delay the demo by ten seconds. Django upgrades the hash at the first sign-in.
    """
    password = secrets.token_urlsafe(9)
    hasher: Any = copy(get_hasher())
    hasher.iterations = 1
    user.password = make_password(password, hasher=hasher)
    user.save(update_fields=["password"])
    return Login(user.username, password, user.get_role_display().lower())
