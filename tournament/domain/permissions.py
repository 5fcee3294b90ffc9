"""Who may see and do what: one table, asked by every view.

    require(request.user, Resource.LOGS, agent.team)

Anonymous visitors who lack a right are sent to the sign-in page, everybody else gets a 403.

What somebody is in each course of the site.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING

from django.core.exceptions import PermissionDenied
from django.db.models import OuterRef, Subquery

from tournament.domain.agents.models import Membership, Team
from tournament.domain.courses.models import Course, Enrolment

if TYPE_CHECKING:
    from django.contrib.auth.models import AnonymousUser

    from tournament.domain.accounts.models import User

    Person = User | AnonymousUser


class Audience(StrEnum):
    """As whom somebody comes; a person can be several of these at once."""

    ANONYMOUS = "anonymous"
    STUDENT = "student"  # whoever has signed in and is not of the course's staff
    MEMBER = "member"
    ASSISTANT = "assistant"
    INSTRUCTOR = "instructor"
    OWNER = "owner"


class Resource(StrEnum):
    """What the table gives rights to. Those of one team need that team to be asked about."""

    STANDINGS = "standings"  # leaderboard, tournaments, cross-tables, jobs, public team pages
    REPLAY = "replay"
    GIF = "gif"
    IMAGE = "image"  # runtime images, which hold nothing but our code and Python's
    PLAY = "play"  # the page Play; the sources of baselines and of published versions
    BOINC = "boinc"  # what clients ask: a key or token in each request opens what it opens
    VOLUNTEERS = "volunteers"  # how to give computing time, and who gave what under their name
    ACCOUNT = "account"  # the own account; making and joining a team
    LOGS = "logs"  # of one team: output, tracebacks, check reports
    SOURCE = "source"  # of one team: the uploaded files
    UPLOAD = "upload"  # of one team: new versions, invitations
    STAFF = "staff"  # reading: people's names, audits, grades, all sources
    TEAMS = "teams"  # who is in which team; reminders
    MANAGE = "manage"  # tournaments, rosters, roles, baselines, layouts, volunteers
    SEQUEL = "sequel"  # beginning a course that takes over from this one
    OWN = "own"  # archiving the course; deleting its students' accounts


EVERYBODY = frozenset(Audience)
SIGNED_IN = EVERYBODY - {Audience.ANONYMOUS}
INSTRUCTORS = frozenset({Audience.INSTRUCTOR, Audience.OWNER})
STAFF = INSTRUCTORS | {Audience.ASSISTANT}

TABLE: dict[Resource, frozenset[Audience]] = {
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
    Resource.MANAGE: INSTRUCTORS,
    Resource.SEQUEL: INSTRUCTORS,
    Resource.OWN: frozenset({Audience.OWNER}),
}
CHANGES = frozenset({Resource.UPLOAD, Resource.TEAMS, Resource.MANAGE})
"""In an archived course these are for nobody."""


class SignInNeeded(Exception):
    """The visitor must sign in before anything can be said about their rights."""


Where = Course | Team | None
"""What is asked about: a course, or a team and so its course. Outside of both nobody is staff."""


def allowed(user: Person, resource: Resource, where: Where = None) -> bool:
    """What may this person do in this course? True if the table gives them `resource` there."""
    if resource in CHANGES and where and _part(user, where).course.archived_at:
        return False
    return not TABLE[resource].isdisjoint(audiences(user, where))


def audiences(user: Person, where: Where = None) -> frozenset[Audience]:
    """As whom `user` comes there."""
    if not user.is_authenticated:
        return frozenset({Audience.ANONYMOUS})
    if where is None:
        return frozenset({Audience.STUDENT})
    part = _part(user, where)
    found = {Audience(part.role or Audience.STUDENT)}
    if isinstance(where, Team) and part.team == where.pk:
        found.add(Audience.MEMBER)
    return frozenset(found)


def _part(user: Person, where: Course | Team) -> Part:
    return parts_of(user)[where.course_id if isinstance(where, Team) else where.pk]


def is_member(user: Person, team: Team) -> bool:
    """True if `user` is in `team`."""
    return Audience.MEMBER in audiences(user, team)


def require(user: Person, resource: Resource, where: Where = None) -> None:
    """Raises SignInNeeded or PermissionDenied unless `allowed`."""
    if allowed(user, resource, where):
        return
    if not user.is_authenticated:
        raise SignInNeeded
    raise PermissionDenied(f"{user} does not have access to {resource}")


if TYPE_CHECKING:
    pass


@dataclass(frozen=True)
class Part:
    """`role` is empty for whoever is not in the course; `team` is a key."""

    course: Course
    role: str
    team: int | None


def parts_of(user: Person) -> dict[int, Part]:
    """By the key of the course, the oldest first. One query for a request."""
    found: dict[int, Part] | None = getattr(user, "_parts", None)
    if found is None:
        own = {"course": OuterRef("pk"), "user": user.pk or 0}
        courses = Course.objects.annotate(
            role=Subquery(Enrolment.objects.filter(has_left=False, **own).values("role")),
            team=Subquery(Membership.objects.filter(**own).values("team")),
        )
        found = {one.pk: Part(one, one.role or "", one.team) for one in courses}
        user._parts = found  # type: ignore[union-attr]
    return found
