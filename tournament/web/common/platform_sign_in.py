"""The links for signing in through a learning platform, on the sign-in and sign-up pages."""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

from django.http import HttpRequest

from tournament.classroom.lti import connections
from tournament.classroom.lti.models import Platform
from tournament.classroom.lti.platform_urls import activity_page, course_page
from tournament.domain.courses.models import Course
from tournament.domain.permissions import course_access

from . import current_course, wanted_page
from .learning_platform import platform_names


class PlatformLink(NamedTuple):
    label: str
    url: str


@dataclass(frozen=True)
class PlatformSignIn:
    """Sign-in links to a learning platform. `links` is empty unless the course is connected to it.

    `course_pages` are fallback links, in case the activity that launches this site was hidden or
    deleted in the platform. This site cannot detect that.
    """

    name: str
    links: list[PlatformLink]
    course_pages: list[PlatformLink]

    @property
    def needs_click(self) -> bool:
        """True if a link opens only the platform's course page, where the user must click again."""
        return len(self.course_pages) < len(self.links)


def platform_sign_in(
    request: HttpRequest, target: str, course: Course | None = None
) -> PlatformSignIn | None:
    """Return the ways to sign in through a platform, and remember `target` for afterwards."""
    is_launching = target.startswith(wanted_page.LAUNCH_PATH)
    if request.user.is_authenticated or is_launching or not Platform.objects.registered().exists():
        return None
    wanted_page.remember(request, target)
    course = course or _course_at(request, target)
    if not (sections := connections.of_course(course) if course else []):
        return PlatformSignIn(platform_names(), [], [])
    found = PlatformSignIn(sections[0].platform.name, [], [])
    has_several = len(sections) > 1 or len(course_access(request.user)) > 1
    for one in sections:
        label = f"Sign in with {found.name}" + f": {one.name}" * has_several
        found.links.append(PlatformLink(label, activity_page(one) or course_page(one)))
        if activity_page(one):
            found.course_pages.append(PlatformLink(one.name, course_page(one)))
    return found


def _course_at(request: HttpRequest, target: str) -> Course | None:
    """Return the course in the URL `target`, else the only active course, else the last visited."""
    accesses = course_access(request.user).values()
    courses = {one.course.pk: one.course for one in accesses if not one.course.deleted_at}
    active = [one for one in courses.values() if not one.archived_at]
    named = courses.get(current_course.course_id_at(target) or 0)
    if named or len(active) == 1:
        return named or active[0]
    last = request.COOKIES.get(current_course.COOKIE)
    return next((one for one in courses.values() if one.slug == last), None)
