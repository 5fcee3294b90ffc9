"""Look-ups of the current course's learning platform, for views and templates."""

from __future__ import annotations

from django.http import Http404, HttpRequest
from django.urls import reverse

from tournament.classroom.grades.gradebook.table import Gradebook
from tournament.classroom.grades.models import Grading
from tournament.classroom.lti import connections, status
from tournament.classroom.lti.models import Connection, Platform

from .current_course import course_of


def sections_of(request: HttpRequest) -> list[Connection]:
    return [one for one in _all_sections(request) if one.is_connected]


def _all_sections(request: HttpRequest) -> list[Connection]:
    if "_sections" not in vars(request):
        vars(request)["_sections"] = connections.of_course(
            course_of(request), even_disconnected=True
        )
    found: list[Connection] = vars(request)["_sections"]
    return found


def platform_of(request: HttpRequest) -> Platform | None:
    sections = sections_of(request)
    return sections[0].platform if sections else None


def get_platform(request: HttpRequest) -> Platform:
    if not (platform := platform_of(request)):
        raise Http404("This course is not connected to a learning platform.")
    return platform


def sent_grades(
    request: HttpRequest, *keys: int | None, book: Gradebook | None = None
) -> dict[int | None, status.Progress]:
    """Return the progress of sending grades to the learning platform, by grading ID.

    `keys` limits the result to these IDs. The key None stands for the course total.
    """
    if not _all_sections(request):
        return {}
    return status.progress(course_of(request), keys or None, book)


def is_sent_in_total(request: HttpRequest, grading: Grading) -> bool:
    course = course_of(request)
    if not sections_of(request):
        return False
    sent = status.sent_columns(course)
    return status.is_sent_in_total(course, grading, sent)


def send_url(request: HttpRequest, grading: Grading) -> str:
    """Return the URL for sending a grading's grades, or for sending the total that covers it."""
    return reverse("grades:send", args=[] if is_sent_in_total(request, grading) else [grading.pk])


def platform_names() -> str:
    """Return text such as "Moodle or Canvas", or "" if no platform is registered."""
    return " or ".join(dict.fromkeys(Platform.objects.registered().values_list("name", flat=True)))
