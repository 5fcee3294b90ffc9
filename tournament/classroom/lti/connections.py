"""Connecting a course on this site to its sections in a learning platform."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from contextlib import AbstractContextManager
from typing import TYPE_CHECKING

from django.db import transaction
from django.db.models import QuerySet

from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import TEACHING, AnyCourse, Course, Enrolment

from .errors import require_library
from .messages import Launch
from .models import Connection, Platform, SectionMember

if TYPE_CHECKING:
    from .remote.services import Client

REQUEST_SECONDS = 50.0
"""The time for all requests to a platform while a user waits for a page."""


def of_course(course: AnyCourse, *, even_disconnected: bool = False) -> list[Connection]:
    """Return the course's sections. `even_disconnected` adds disconnected and removed ones."""
    found = list(Connection.objects.filter(course=course).select_related("platform").order_by("pk"))
    seen: Counter[str] = Counter()
    for one in (one for one in found if not one.is_removed):
        seen[key := same_name_key(one.name)] += 1
        one.name += f" ({seen[key]})" * (seen[key] > 1)
    return [one for one in found if one.is_connected or even_disconnected]


def of_launch(launch: Launch) -> Connection | None:
    """Return the course section that an LTI launch came from. Prefer connected, then newest."""
    found = Connection.objects.filter(
        platform=launch.platform_id,
        deployment_id=launch.deployment_id,
        context_id=launch.context_id,
        is_removed=False,
    )
    return found.select_related("platform", "course").order_by("is_connected", "pk").last()


def _is_free(connection: Connection | None) -> bool:
    """Return True unless the section is connected to an active course.

    A learning platform may reuse a section for a later course.
    """
    return not (connection and connection.is_connected and not connection.course.archived_at)


def clients(
    sections: Sequence[Connection], seconds: float = REQUEST_SECONDS
) -> AbstractContextManager[list[Client]]:
    require_library()
    from .remote.services import open_clients

    return open_clients(sections, seconds)


def connectable(user: User, platform: Platform) -> QuerySet[Course]:
    """Return the user's active courses that can be connected to `platform`.

    The user must teach the course on this site, and it must not be connected to another platform.
    """
    taught = Enrolment.objects.filter(user=user, role__in=TEACHING, has_left=False)
    courses = Course.objects.filter(pk__in=taught.values("course"), archived_at=None)
    others = Connection.objects.filter(is_connected=True).exclude(platform__issuer=platform.issuer)
    return courses.exclude(pk__in=others.values("course")).order_by("-pk")


def obvious_course(launch: Launch, courses: Sequence[Course]) -> Course | None:
    """Return the only course in `courses`, or None if the user may need a new course instead.

    An LTI launch does not show whether it comes from next term's copy of a course or from another
    class in this term.
    """
    if len(courses) != 1:
        return None
    course, former = courses[0], of_launch(launch)
    if former:
        return course if former.course_id == course.pk else None
    sections = of_course(course, even_disconnected=True)
    is_under_way = (
        any(one.is_closed for one in sections)
        or course.teams.filter(is_baseline=False).exists()
        or course.gradings.exclude(published_at=None).exists()
    )
    return None if sections and is_under_way else course


@transaction.atomic
def connect(*, launch: Launch, course: Course, by: User) -> Connection:
    """Connect the launch's section to `course`. A reconnected section keeps its old records."""
    lock_rows(Course.objects.all())
    platform = (
        Platform.objects.registered().select_for_update().filter(pk=launch.platform_id).first()
    )
    is_taught = platform and connectable(by, platform).filter(pk=course.pk).exists()
    if not (platform and is_taught and launch.member.is_staff):
        raise Refusal(f"You cannot connect {course}. It may have been connected in the meantime.")
    former = of_launch(launch)
    if not _is_free(former):
        raise Refusal(f"{former} has been connected in the meantime.")
    if former and former.is_connected:
        _disconnect(former, by)  # the archived course keeps its record of grades
    mark_removed(Connection.objects.filter(course=course).exclude(platform__issuer=platform.issuer))
    connection, _ = Connection.objects.update_or_create(
        {"is_connected": True, "is_removed": False, **launch.details},
        course=course,
        platform=platform,
        deployment_id=launch.deployment_id,
        context_id=launch.context_id,
    )
    log(course, by, f"Connected the course to {connection}.")
    return connection


def update(connection: Connection, launch: Launch) -> None:
    """Store the names and URLs that an LTI launch sent. Never clear `link_column_url`."""
    details = launch.details.items()
    changes = {name: value for name, value in details if value != getattr(connection, name)}
    if not changes.get("link_column_url"):
        changes.pop("link_column_url", None)
    if changes:
        with transaction.atomic():
            lock(connection.course_id, even_archived=True)
            Connection.objects.filter(pk=connection.pk).update(**changes)


@transaction.atomic
def disconnect(*, course: Course, by: User, section: int | None = None) -> None:
    """Disconnect the section with this primary key, or else all of the course's sections."""
    lock(course)
    for connection in of_course(course):
        if section in (None, connection.pk):
            _disconnect(connection, by)


def _disconnect(connection: Connection, by: User) -> None:
    Connection.objects.filter(pk=connection.pk).update(is_connected=False)
    log(connection.course, by, f"Disconnected the course from {connection}.")


@transaction.atomic
def remove(*, course: Course, by: User, section: int) -> None:
    """Remove a disconnected section, so that the next sync offers to remove its students."""
    lock(course)
    for connection in of_course(course, even_disconnected=True):
        if connection.pk == section and not (connection.is_connected or connection.is_removed):
            log(course, by, f"Removed the section {connection}.")
            mark_removed(Connection.objects.filter(pk=section))


def mark_removed(connections: QuerySet[Connection]) -> None:
    """Mark learning platform sections as removed. The caller must hold their courses' locks.

    A course that loses its last section also loses its enrolments' LTI user IDs.
    """
    courses = dict(connections.filter(is_removed=False).values_list("pk", "course"))
    SectionMember.objects.filter(connection__in=list(courses)).delete()
    removed = Connection.objects.filter(pk__in=list(courses))
    removed.update(is_connected=False, is_removed=True, is_closed=False)
    remaining = Connection.objects.filter(course__in=list(courses.values()), is_removed=False)
    without = {*courses.values()} - {*remaining.values_list("course", flat=True)}
    Enrolment.objects.filter(course__in=without).update(lti_id="")


def log(course: Course, by: User, sentence: str) -> None:
    CourseEvent.objects.create(course=course, actor=by, sentence=sentence)
