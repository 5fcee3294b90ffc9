"""The way through a learning platform on the pages that sign someone in or up.

A launch cannot carry the page that the visitor wanted, so a cookie does. It is set when the page is
shown, because the visitor may open the platform without following the page's link.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta
from typing import NamedTuple
from urllib.parse import quote, unquote, urlsplit

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.utils.http import url_has_allowed_host_and_scheme

from tournament.classroom.lti import connections
from tournament.classroom.lti.models import Platform, Product
from tournament.classroom.lti.platforms import launch_page
from tournament.domain.courses.models import Course
from tournament.domain.permissions import course_access

from . import current_course
from .learning_platform import platform_names

_COOKIE, _PATH, _LIFETIME = "lti-next", "/lti/", timedelta(minutes=30)
_MAX_LENGTH = 2_000


class PlatformLink(NamedTuple):
    label: str
    url: str


@dataclass(frozen=True)
class PlatformSignIn:
    """`links` is empty unless the page is known to be for a connected course."""

    name: str
    links: list[PlatformLink]
    needs_click: bool = False  # the links lead only to the course's page in the platform


def platform_sign_in(
    request: HttpRequest, target: str, course: Course | None = None
) -> PlatformSignIn | None:
    """Return the ways to sign in through a platform, and remember `target` for afterwards."""
    if request.user.is_authenticated or target.startswith(_PATH) or not Platform.objects.exists():
        return None
    is_fetched = request.headers.get("Sec-Fetch-Mode", "navigate") != "navigate"
    vars(request)["_wanted_page"] = request.headers.get("Referer", "") if is_fetched else target
    course = course or _course_at(request, target)
    if not (sections := connections.of_course(course) if course else []):
        return PlatformSignIn(platform_names(), [])
    platform = sections[0].platform
    has_several = len(sections) > 1 or len(course_access(request.user)) > 1
    links = [
        PlatformLink(f"Sign in with {platform}" + f": {one.title}" * has_several, launch_page(one))
        for one in sections
    ]
    is_direct = platform.product == Product.MOODLE and all(one.link_id for one in sections)
    return PlatformSignIn(platform.name, links, needs_click=not is_direct)


def remember_wanted_page(request: HttpRequest, response: HttpResponse) -> None:
    value = quote(vars(request).get("_wanted_page", ""), safe="")
    if 0 < len(value) <= _MAX_LENGTH:
        response.set_cookie(
            _COOKIE,
            value,
            _LIFETIME,
            path=_PATH,
            secure=settings.HTTPS,
            httponly=True,
            samesite="Lax",
        )


def wanted_page(request: HttpRequest) -> str:
    page = unquote(request.COOKIES.get(_COOKIE, ""))
    is_safe = url_has_allowed_host_and_scheme(page, {request.get_host()}, request.is_secure())
    return page if is_safe else ""


def forget_wanted_page(response: HttpResponse) -> None:
    response.delete_cookie(_COOKIE, _PATH, samesite="Lax")


def _course_at(request: HttpRequest, target: str) -> Course | None:
    """Return the course that `target` names, the only active one, or the last visited one."""
    accesses = [one for one in course_access(request.user).values() if not one.course.deleted_at]
    by_slug = {one.course.slug: one.course for one in accesses}
    active = [one for one in by_slug.values() if not one.archived_at]
    named = by_slug.get(current_course.split_course_prefix(urlsplit(target).path)[0])
    if named or len(active) == 1:
        return named or active[0]
    return by_slug.get(request.COOKIES.get(current_course.COOKIE, ""))
