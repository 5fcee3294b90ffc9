"""Functions that determine which course a request refers to.

The URL of an object, such as a team, tournament or match, refers to that object's course, whatever
prefix the URL has. Any other URL refers to the course in its `/courses/SLUG/` prefix or, without a
prefix, to the course that a posted form was shown in, or else to the visitor's own course.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from functools import cache
from importlib import import_module
from typing import Any
from urllib.parse import urlsplit

from django.apps import apps
from django.conf import settings
from django.http import Http404, HttpRequest
from django.urls import Resolver404, include, path, resolve

from tournament.domain.courses.models import Course
from tournament.domain.permissions import CourseAccess, course_access

COOKIE = "course"
_PREFIX = re.compile(r"/courses/([-\w]+)(/.*)", re.ASCII | re.DOTALL)
_MODELS_BY_SEGMENT = {
    "teams": ("agents.Team", "course"),
    "agents": ("agents.Agent", "team__course"),
    "memberships": ("agents.Membership", "course"),
    "invitations": ("agents.Invitation", "team__course"),
    "people": ("courses.Enrolment", "course"),
    "layouts": ("layouts.CourseLayout", "course"),
    "tournaments": ("tournaments.Tournament", "course"),
    "series": ("series.Series", "course"),
    "gradings": ("grades.Grading", "course"),
    "announcements": ("notices.Announcement", "course"),
    "practice": ("practice.Practice", "team__course"),
    "jobs": ("tournaments.Job", "tournament__course"),
    "matches": ("tournaments.Match", "job__tournament__course"),
}
"""Maps a URL's first path segment to the model that the URL's `pk` or `slug` identifies, and to the
ORM lookup from that model to its course.
"""


def split_course_prefix(url_path: str) -> tuple[str, str]:
    """Split a path into the course slug ("" without a `/courses/SLUG/` prefix) and the rest."""
    found = _PREFIX.fullmatch(url_path)
    return (found[1], found[2]) if found else ("", url_path)


@cache
def urlconf_of(slug: str) -> Any:
    """Return a URLconf with which `reverse` puts the `/courses/SLUG/` prefix on course URLs."""
    urls = import_module(settings.ROOT_URLCONF)
    return (*urls.SITE_URLS, path(f"courses/{slug}/", include(urls.COURSE_URLS)))


def course_of(request: HttpRequest) -> Course:
    return current_access(request).course


def current_access(request: HttpRequest) -> CourseAccess:
    """Return the user's role and team in the request's course, cached on the request."""
    if "_course_access" not in vars(request):
        accesses = course_access(request.user)
        owner = _course_id_of_object(request) if len(accesses) > 1 else None
        named = accesses[owner] if owner else access_from_prefix(request)
        vars(request)["_course_access"] = (
            named or vars(request).get("_preferred_access") or default_access(request)
        )
    found: CourseAccess = vars(request)["_course_access"]
    return found


def set_current_access(request: HttpRequest, access: CourseAccess) -> None:
    """Make `current_access` and `course_of` return this course for the rest of the request."""
    vars(request)["_course_access"] = access


def prefer_course(request: HttpRequest, access: CourseAccess) -> None:
    """Make this the request's course, unless its URL identifies another one."""
    vars(request).pop("_course_access", None)
    vars(request)["_preferred_access"] = access


def reject_deleted_course(request: HttpRequest) -> None:
    """Raise Http404 if the request refers to an object that remains of a deleted course."""
    if course_of(request).deleted_at:
        set_current_access(request, default_access(request))  # for the error page
        raise Http404("This page does not exist.")


def resolved_access(request: HttpRequest) -> CourseAccess | None:
    """Return the cached result of `current_access`, or None if the request has not needed it."""
    return vars(request).get("_course_access")


def access_from_prefix(request: HttpRequest) -> CourseAccess | None:
    """Return the user's access to the course in the `/courses/SLUG/` prefix, if any."""
    slug, _ = split_course_prefix(request.path)
    return next((one for one in _existing_courses(request) if one.course.slug == slug), None)


def _existing_courses(request: HttpRequest) -> list[CourseAccess]:
    return [one for one in course_access(request.user).values() if not one.course.deleted_at]


def _course_id_of_object(request: HttpRequest) -> int | None:
    segment = request.path_info.split("/")[1]
    if segment not in _MODELS_BY_SEGMENT or request.resolver_match is None:
        return None
    return course_id_of(segment, request.resolver_match.kwargs)


def course_id_at(url: str) -> int | None:
    """Return the ID of the course that `url` refers to by its object or its prefix, or None."""
    slug, rest = split_course_prefix(urlsplit(url).path)
    segment = rest.removeprefix("/").partition("/")[0]
    if segment in _MODELS_BY_SEGMENT:
        with suppress(Resolver404):
            if owner := course_id_of(segment, resolve(rest, settings.ROOT_URLCONF).kwargs):
                return owner
    return Course.objects.filter(slug=slug).values_list("pk", flat=True).first() if slug else None


def course_id_of(segment: str, given: Mapping[str, Any]) -> int | None:
    """Return the course ID of the object that a URL identifies, or None if there is no object.

    `segment` is the URL's first path segment, and `given` has the URL's arguments.
    """
    label, course_lookup = _MODELS_BY_SEGMENT[segment]
    model = apps.get_model(label)
    filters = {name: given[name] for name in ("pk", "slug") if name in given}
    if "token" in given:
        filters = {"pk": model.of_link(given["token"])}
    return (
        model.objects.filter(**filters).values_list(course_lookup, flat=True).first()
        if filters
        else None
    )


def default_access(request: HttpRequest) -> CourseAccess:
    """Return the user's access to the default course, for a URL that does not identify a course.

    A private course that the user cannot see comes last. Otherwise the order of preference is:

    - An active course that the user is enrolled in.
    - The course visited last, if it is active.
    - An archived course that the user is enrolled in.
    - The oldest active course.
    """
    last = request.COOKIES.get(COOKIE) if request.method in ("GET", "HEAD") else None

    def preference(access: CourseAccess) -> tuple[bool, ...]:
        is_active, is_enrolled = not access.course.archived_at, bool(access.role)
        return (
            access.is_visible,
            is_active and is_enrolled,
            is_active and access.course.slug == last,
            is_enrolled,
            is_active,
        )

    return max(_existing_courses(request), key=preference)
