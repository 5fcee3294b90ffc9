"""Middleware that handles the `/courses/SLUG/` prefix of URLs.

The prefix is stripped before a URL is resolved. On a site with several courses, it is also added to
generated links.
"""

from __future__ import annotations

from collections.abc import Callable

from django.conf import settings
from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import ResolverMatch, set_urlconf
from django.utils import timezone

from tournament.domain.courses.enrolment import ARCHIVED
from tournament.domain.permissions import course_access

from .current_course import (
    COOKIE,
    access_from_prefix,
    course_of,
    default_access,
    reject_deleted_course,
    set_current_access,
    split_course_prefix,
    urlconf_of,
)
from .renamed_teams import redirect_if_renamed
from .tournament_lookups import reject_hidden_result

_READ_ONLY_WHEN_ARCHIVED = {
    "agents",
    "tournaments",
    "layouts",
    "games",
    "replays",
    "rosters",
    "submission_import",
    "series",
    "extensions",
    "contests",
    "practice",
    "announcements",
    "dashboard",
}
_COURSE_APPS = _READ_ONLY_WHEN_ARCHIVED | {
    "course",
    "standings",
    "play",
    "library",
    "volunteers",
    "similarity",
}
_COURSE_APPS |= {"notices", "grades"}
_IMAGE_VIEWS = {"replays:gif", "replays:still"}  # identical for all users, so skip the session
_COOKIE_MAX_AGE = 365 * 86_400


def is_course_view(found: ResolverMatch) -> bool:
    return found.app_name in _COURSE_APPS or found.view_name in ("home", "live_strip")


def activate_course(request: HttpRequest) -> None:
    """Use the time zone and the URL prefix of the request's course for the rest of the request."""
    course = course_of(request)
    timezone.activate(course.zone)
    if len(course_access(request.user)) > 1:
        set_urlconf(urlconf_of(course.slug))


def _reject_hidden_result(request: HttpRequest, pk: int) -> None:
    """Reject a request for a hidden job or match, without revealing which course it belongs to."""
    try:
        reject_hidden_result(request, request.path_info.split("/")[1], pk)
    except Http404, PermissionDenied:
        set_current_access(request, access_from_prefix(request) or default_access(request))
        raise


class CourseMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        slug, request.path_info = split_course_prefix(request.path_info)
        with timezone.override(None):
            response = redirect_if_renamed(request, self.get_response(request))
        is_page = (
            request.headers.get("Accept", "").startswith("text/html") and not response.streaming
        )
        if slug and is_page and request.COOKIES.get(COOKIE) != slug:
            response.set_cookie(
                COOKIE, slug, _COOKIE_MAX_AGE, secure=settings.HTTPS, samesite="Lax"
            )
        return response

    def process_view(self, request: HttpRequest, *_: object) -> HttpResponse | None:
        found = request.resolver_match
        if found is None or found.view_name in _IMAGE_VIEWS:
            return None
        if split_course_prefix(request.path)[0] and not (
            is_course_view(found) and access_from_prefix(request)
        ):
            raise Http404("This course or page does not exist.")
        if not is_course_view(found):
            return None
        if "pk" in found.kwargs and len(course_access(request.user)) > 1:
            _reject_hidden_result(request, int(found.kwargs["pk"]))
        reject_deleted_course(request)
        course = course_of(request)
        activate_course(request)
        is_write = request.method == "POST" and found.app_name in _READ_ONLY_WHEN_ARCHIVED
        if is_write and course.archived_at:
            messages.error(request, ARCHIVED.format(course))
            return redirect("home")
        return None
