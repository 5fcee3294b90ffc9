"""Connecting a course on this site to a course in a learning platform."""

from __future__ import annotations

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
from .messages import Launch
from .models import Connection, Platform

if TYPE_CHECKING:
    from .remote.services import Client

REQUEST_SECONDS = 50.0
"""The time for all requests to a platform while a user waits for a page."""


def of_course(course: AnyCourse) -> Connection | None:
    return Connection.objects.filter(course=course).select_related("platform").first()


def of_launch(launch: Launch) -> Connection | None:
    found = Connection.objects.filter(
        platform=launch.platform_id,
        deployment_id=launch.deployment_id,
        context_id=launch.context_id,
    )
    return found.select_related("platform", "course").first()


def client(connection: Connection, seconds: float = REQUEST_SECONDS) -> Client:
    require_library()
    from .remote.services import Client

    return Client(connection, seconds)


def connectable(user: User) -> QuerySet[Course]:
    """Return the active courses that the user teaches here, and that have no connection."""
    taught = Enrolment.objects.filter(user=user, role__in=TEACHING, has_left=False)
    courses = Course.objects.filter(pk__in=taught.values("course"), archived_at=None)
    return courses.exclude(pk__in=Connection.objects.values("course")).order_by("-pk")


@transaction.atomic
def connect(*, launch: Launch, course: Course, by: User) -> Connection:
    """Connect a course. It replaces an archived one, as platforms reuse courses between terms."""
    lock_rows(Course.objects.all())
    lock_rows(Platform.objects.filter(pk=launch.platform_id))
    if not (launch.member.is_staff and connectable(by).filter(pk=course.pk).exists()):
        raise Refusal(f"You cannot connect {course}. It may have been connected in the meantime.")
    if former := of_launch(launch):
        if not former.course.archived_at:
            raise Refusal(f"{former} has been connected in the meantime.")
        delete(Connection.objects.filter(pk=former.pk))
    connection = Connection.objects.create(
        course=course,
        platform_id=launch.platform_id,
        deployment_id=launch.deployment_id,
        context_id=launch.context_id,
        **launch.details,
    )
    log(connection, by, f"Connected the course to {connection}.")
    return connection


def update(connection: Connection, launch: Launch) -> None:
    """Store a launch's title and URLs. Not every link has its own column, so that URL is kept."""
    details = launch.details.items()
    changes = {name: value for name, value in details if value != getattr(connection, name)}
    if not changes.get("link_column_url"):
        changes.pop("link_column_url", None)
    if changes:
        with transaction.atomic():
            lock(connection.course_id, even_archived=True)
            Connection.objects.filter(pk=connection.pk).update(**changes)


@transaction.atomic
def disconnect(*, course: Course, by: User) -> None:
    lock(course)
    if connection := of_course(course):
        log(connection, by, f"Disconnected the course from {connection}.")
        delete(Connection.objects.filter(pk=connection.pk))


def delete(connections: QuerySet[Connection]) -> None:
    """Delete connections, whose courses must be locked. User IDs mean nothing without them."""
    courses = list(connections.values_list("course", flat=True))
    Enrolment.objects.filter(course__in=courses).update(lti_id="")
    connections.delete()


def log(connection: Connection, by: User, sentence: str) -> None:
    CourseEvent.objects.create(course_id=connection.course_id, actor=by, sentence=sentence)
