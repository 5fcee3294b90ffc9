"""Connecting a course on this site to its sections in a learning platform."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import AbstractContextManager
from typing import TYPE_CHECKING

from django.db import transaction
from django.db.models import QuerySet

from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import TEACHING, AnyCourse, Course, Enrolment

from .errors import require_library
from .messages import Launch, Role
from .models import Connection, Platform

if TYPE_CHECKING:
    from .remote.services import Client

REQUEST_SECONDS = 50.0
"""The time for all requests to a platform while a user waits for a page."""


def of_course(course: AnyCourse, *, even_disconnected: bool = False) -> list[Connection]:
    found = Connection.objects.filter(course=course).select_related("platform").order_by("pk")
    return list(found if even_disconnected else found.filter(is_connected=True))


def of_launch(launch: Launch) -> Connection | None:
    """Return the launch's section, even if it is disconnected."""
    found = Connection.objects.filter(
        platform=launch.platform_id,
        deployment_id=launch.deployment_id,
        context_id=launch.context_id,
    )
    return found.select_related("platform", "course").first()


def is_free(connection: Connection | None) -> bool:
    """Return True if a section can be connected. Platforms reuse their courses between terms."""
    return not (connection and connection.is_connected and not connection.course.archived_at)


def clients(
    sections: Sequence[Connection], seconds: float = REQUEST_SECONDS
) -> AbstractContextManager[list[Client]]:
    require_library()
    from .remote.services import open_clients

    return open_clients(sections, seconds)


def connectable(user: User, platform: Platform) -> QuerySet[Course]:
    """Return the active courses that the user teaches here, and that have no other platform."""
    taught = Enrolment.objects.filter(user=user, role__in=TEACHING, has_left=False)
    courses = Course.objects.filter(pk__in=taught.values("course"), archived_at=None)
    others = Connection.objects.filter(is_connected=True).exclude(platform__issuer=platform.issuer)
    return courses.exclude(pk__in=others.values("course")).order_by("-pk")


@transaction.atomic
def connect(*, launch: Launch, course: Course, by: User) -> Connection:
    """Add a section to a course. One that was disconnected from it continues where it stopped."""
    lock_rows(Course.objects.all())
    platform = Platform.objects.select_for_update().filter(pk=launch.platform_id).first()
    is_taught = platform and connectable(by, platform).filter(pk=course.pk).exists()
    if not (platform and is_taught and launch.member.is_staff):
        raise Refusal(f"You cannot connect {course}. It may have been connected in the meantime.")
    former = of_launch(launch)
    if not is_free(former):
        raise Refusal(f"{former} has been connected in the meantime.")
    if former and former.course_id != course.pk:
        delete(Connection.objects.filter(pk=former.pk))
    delete(Connection.objects.filter(course=course).exclude(platform__issuer=platform.issuer))
    connection, _ = Connection.objects.update_or_create(
        {"course": course, "is_connected": True, **launch.details},
        platform=platform,
        deployment_id=launch.deployment_id,
        context_id=launch.context_id,
    )
    log(course, by, f"Connected the course to {connection}.")
    return connection


def update(connection: Connection, launch: Launch) -> None:
    """Store a launch's title and URLs. Not every link has its own column, so that URL is kept."""
    details = launch.details.items()
    changes = {name: value for name, value in details if value != getattr(connection, name)}
    if not changes.get("link_column_url"):
        changes.pop("link_column_url", None)
    if connection.link_id and launch.member.role != Role.STUDENT:
        changes.pop("link_id", None)  # the link may be hidden from students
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
            Connection.objects.filter(pk=connection.pk).update(is_connected=False)
            log(course, by, f"Disconnected the course from {connection}.")


@transaction.atomic
def remove(*, course: Course, by: User, section: int) -> None:
    """Delete a disconnected section, so that the next sync offers to remove its students."""
    lock(course)
    for connection in Connection.objects.filter(course=course, pk=section, is_connected=False):
        log(course, by, f"Removed the section {connection}.")
        delete(Connection.objects.filter(pk=section))


def delete(connections: QuerySet[Connection]) -> None:
    """Delete sections, whose courses must be locked. User IDs mean nothing without a section."""
    courses = dict(connections.values_list("pk", "course"))
    Connection.objects.filter(pk__in=list(courses)).delete()
    remaining = Connection.objects.filter(course__in=list(courses.values()))
    without = {*courses.values()} - {*remaining.values_list("course", flat=True)}
    Enrolment.objects.filter(course__in=without).update(lti_id="")


def log(course: Course, by: User, sentence: str) -> None:
    CourseEvent.objects.create(course=course, actor=by, sentence=sentence)
