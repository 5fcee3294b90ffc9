"""The permission table that every view checks, and each user's role in each course.

    require(request.user, Resource.LOGS, agent.team)

An anonymous visitor who lacks a permission is sent to the sign-in page. A signed-in user gets a 403
response.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cache
from typing import TYPE_CHECKING, Any

from django.core.exceptions import PermissionDenied
from django.db.models import OuterRef, Subquery

from tournament.domain.agents.models import Membership, Team
from tournament.domain.agents.ranking import class_members
from tournament.domain.courses.enrolment import ARCHIVED
from tournament.domain.courses.models import Course, CourseRole, Enrolment

if TYPE_CHECKING:
    from django.contrib.auth.models import AnonymousUser

    from tournament.domain.accounts.models import User

    Person = User | AnonymousUser


class Audience(StrEnum):
    """A group of visitors that can be granted permissions. A user can be in several."""

    ANONYMOUS = "anonymous"
    STUDENT = "student"  # any signed-in user who is not on the course's staff
    MEMBER = "member"
    ASSISTANT = "assistant"
    INSTRUCTOR = "instructor"
    OWNER = "owner"


class Resource(StrEnum):
    """A part of the site, or an action, that requires a permission.

    For a team's resources, such as `LOGS`, pass the team as `scope` to `require` or `allowed`.
    """

    STANDINGS = "standings"  # leaderboard, tournaments, cross-tables, jobs, public team pages
    REPLAY = "replay"
    GIF = "gif"
    IMAGE = "image"  # runtime images, which contain only our code and CPython
    PLAY = "play"  # the Play page; source code of baselines and published submissions
    BOINC = "boinc"  # BOINC client requests, which carry their own key or token
    VOLUNTEERS = "volunteers"  # how to volunteer, and the public list of contributions
    ACCOUNT = "account"  # the user's own account; creating and joining a team
    LOGS = "logs"  # per team: output, tracebacks, check reports
    SOURCE = "source"  # per team: the uploaded files
    UPLOAD = "upload"  # per team: submitting code, sending invitations
    STAFF = "staff"  # read access to real names, activity logs, grades and all code
    TEAMS = "teams"  # assigning students to teams; sending reminders
    OVERRIDES = "overrides"  # overriding grades, which only `MANAGE` can publish
    MANAGE = "manage"  # tournaments, rosters, roles, baselines, layouts, volunteers
    CREATE_COURSE = "sequel"  # creating the course that follows this one
    OWN_COURSE = "own"  # archiving the course; deleting its students' accounts


EVERYBODY = frozenset(Audience)
SIGNED_IN = EVERYBODY - {Audience.ANONYMOUS}
INSTRUCTORS = frozenset({Audience.INSTRUCTOR, Audience.OWNER})
STAFF = INSTRUCTORS | {Audience.ASSISTANT}

PERMISSIONS: dict[Resource, frozenset[Audience]] = {
    Resource.STANDINGS: EVERYBODY,
    Resource.REPLAY: EVERYBODY,
    Resource.GIF: EVERYBODY,
    Resource.IMAGE: EVERYBODY,
    Resource.PLAY: EVERYBODY,
    Resource.BOINC: EVERYBODY,
    Resource.VOLUNTEERS: EVERYBODY,
    Resource.ACCOUNT: SIGNED_IN,
    Resource.LOGS: STAFF | {Audience.MEMBER},
    Resource.SOURCE: STAFF | {Audience.MEMBER},
    Resource.UPLOAD: frozenset({Audience.MEMBER}),
    Resource.STAFF: STAFF,
    Resource.TEAMS: STAFF,
    Resource.OVERRIDES: STAFF,
    Resource.MANAGE: INSTRUCTORS,
    Resource.CREATE_COURSE: INSTRUCTORS,
    Resource.OWN_COURSE: frozenset({Audience.OWNER}),
}
WRITE_RESOURCES = frozenset({Resource.UPLOAD, Resource.TEAMS, Resource.OVERRIDES, Resource.MANAGE})
"""Resources that modify a course. They are denied to everyone once the course is archived."""
PRIVATE_REASON = "(private)"
"""The text that exports and the API give instead of a reason that the user may not read."""


class SignInNeeded(Exception):
    """The visitor must sign in before their permissions can be determined."""


class CourseArchived(PermissionDenied):
    """The user would have access if the course were not read-only."""


Scope = Course | Team | None
"""The course or team that a permission check applies to.

A team implies its course. None means no course, so that no user counts as staff.
"""


def allowed(user: Person, resource: Resource, scope: Scope = None) -> bool:
    if resource in WRITE_RESOURCES and scope and _access_to(user, scope).course.archived_at:
        return False
    return not PERMISSIONS[resource].isdisjoint(audiences(user, scope))


def audiences(user: Person, scope: Scope = None) -> frozenset[Audience]:
    """Return the permission groups, such as student or team member, that `user` belongs to.

    `scope` is the course or team that the user wants to access.
    """
    if not user.is_authenticated:
        return frozenset({Audience.ANONYMOUS})
    if scope is None:
        return frozenset({Audience.STUDENT})
    access = _access_to(user, scope)
    found = {Audience(access.role or Audience.STUDENT)}
    if isinstance(scope, Team) and access.team == scope.pk:
        found.add(Audience.MEMBER)
    return frozenset(found)


def _access_to(user: Person, scope: Course | Team) -> CourseAccess:
    return course_access(user)[scope.course_id if isinstance(scope, Team) else scope.pk]


def is_member(user: Person, team: Team) -> bool:
    return Audience.MEMBER in audiences(user, team)


def may_see_members(user: Person, team: Team) -> bool:
    """Return True if `user` may see who is in the team, which is never more than the class.

    Enrolment is not enough in a course that anyone can join, if its roster says who the class is.
    """
    access = _access_to(user, team)
    course = access.course
    if access.is_visible and allowed(user, Resource.LOGS, team):
        return True
    if not access.role or course.hides_names:
        return False
    return access.is_student_view or not course.anyone_joins or _is_classmate(user, course)


def _is_classmate(user: Person, course: Course) -> bool:
    known: dict[int, bool] = vars(user).setdefault("_is_classmate", {})
    if course.pk not in known:
        known[course.pk] = class_members(course).filter(user=user.pk).exists()
    return known[course.pk]


def may_read_reason(user: Person, *teams: Team) -> bool:
    """Return True if `user` may read why staff removed these teams or corrected their result."""
    return any(allowed(user, Resource.LOGS, team) for team in teams)


def hidden_courses(user: Person) -> list[int]:
    """Return the primary keys of the private courses that `user` is not enrolled in."""
    return [pk for pk, access in course_access(user).items() if not access.is_visible]


def require(user: Person, resource: Resource, scope: Scope = None) -> None:
    """Raise SignInNeeded or PermissionDenied unless `user` may access `resource`."""
    if allowed(user, resource, scope):
        return
    if not user.is_authenticated:
        raise SignInNeeded
    if scope and not PERMISSIONS[resource].isdisjoint(audiences(user, scope)):
        raise CourseArchived(ARCHIVED.format(_access_to(user, scope).course))
    raise PermissionDenied(f"{user} does not have access to {resource}")


@dataclass(frozen=True)
class CourseAccess:
    """A user's role and team in one course.

    `role` is empty if the user is not enrolled. `team` is the team's primary key, or None.
    `is_student_view` is true for staff who are treated as a student (see `view_as_student`).
    """

    course: Course
    role: str
    team: int | None
    is_student_view: bool = False

    @property
    def is_visible(self) -> bool:
        """False if the course is private and the user is not enrolled in it."""
        return bool(self.role) or not self.course.is_private


_USER = -1
"""Stands for the user's primary key in `_access_query`."""


def course_access(user: Person) -> dict[int, CourseAccess]:
    """Return the user's role and team in every course, by course primary key, oldest course first.

    The result is cached on the user object.
    """
    found: dict[int, CourseAccess] | None = getattr(user, "_course_access", None)
    if found is None:
        sql, parameters = _access_query()
        key = user.pk or 0
        values = [key if one == _USER else one for one in parameters]
        courses: Iterable[Any] = Course.objects.raw(sql, values)
        found = {one.pk: CourseAccess(one, one.role or "", one.team) for one in courses}
        if getattr(user, "_views_as_student", False):
            found = {pk: _as_student(access) for pk, access in found.items()}
        user._course_access = found  # type: ignore[union-attr]
    return found


@cache
def _access_query() -> tuple[str, tuple[Any, ...]]:
    """Return the SQL for `course_access`, compiled once, as that costs more than running it."""
    own = {"course": OuterRef("pk"), "user": _USER}
    return Course.objects.annotate(
        role=Subquery(Enrolment.objects.filter(has_left=False, **own).values("role")),
        team=Subquery(Membership.objects.filter(**own).values("team")),
    ).query.sql_with_params()


def view_as_student(user: Person) -> None:
    """Treat this user object as a student without a team in every course where the user is staff.

    Call this before the first permission check, because `course_access` caches its result.
    """
    user._views_as_student = True  # type: ignore[union-attr]


def drop_staff_rights(user: Person) -> None:
    """Treat this user object as a student in every course where the user is staff.

    Unlike `view_as_student`, the user stays in their team.
    """
    accesses = course_access(user)
    for pk, access in accesses.items():
        if access.role in STAFF:
            accesses[pk] = replace(access, role=CourseRole.STUDENT.value)


def is_viewing_as_student(user: Person) -> bool:
    return any(access.is_student_view for access in course_access(user).values())


def _as_student(access: CourseAccess) -> CourseAccess:
    if access.role not in STAFF:
        return access
    return replace(access, role=CourseRole.STUDENT.value, team=None, is_student_view=True)
