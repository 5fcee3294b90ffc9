"""Look-ups of the current course's learning platform, for views and templates."""

from __future__ import annotations

from django.http import Http404, HttpRequest

from tournament.classroom.lti import connections, transfers
from tournament.classroom.lti.models import Connection, Platform

from .current_course import course_of


def connection_of(request: HttpRequest) -> Connection | None:
    if "_connection" not in vars(request):
        vars(request)["_connection"] = connections.of_course(course_of(request))
    found: Connection | None = vars(request)["_connection"]
    return found


def get_connection(request: HttpRequest) -> Connection:
    if not (connection := connection_of(request)):
        raise Http404("This course is not connected to a learning platform.")
    return connection


def sent_grades(request: HttpRequest) -> dict[int | None, transfers.Progress]:
    connection = connection_of(request)
    return transfers.progress(connection) if connection else {}


def platform_names() -> str:
    """Return text such as "Moodle or Canvas", or "" if no platform is registered."""
    return " or ".join(dict.fromkeys(Platform.objects.values_list("name", flat=True)))
