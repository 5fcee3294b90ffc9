"""The context that `base.html` needs on every page."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial
from typing import Any

from django.conf import settings
from django.http import HttpRequest
from django.urls import reverse
from django.utils.functional import SimpleLazyObject

from tournament import __version__
from tournament.domain.permissions import Resource, course_access, is_viewing_as_student
from tournament.domain.tournaments.labels import uses_volunteers
from tournament.domain.tournaments.progress import LiveStrip, live_strip
from tournament.results.notices.selectors import unread
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.learning_platform import connection_of, platform_names


@dataclass(frozen=True)
class NavItem:
    """An entry in the navigation bar.

    `word` is the label, and `short` replaces a label that is too long for a phone. `apart` marks
    the account entry, which is set apart from the others.
    """

    word: str
    url: str
    icon: str
    current: bool
    apart: bool = False
    short: str = ""


def navigation(request: HttpRequest) -> list[NavItem]:
    """Return the navigation bar's entries for the request's user."""
    user = request.user

    def item(word: str, path: str, icon: str, **more: Any) -> NavItem:
        url = path if more.get("apart") else _home(request) + path[1:]
        return NavItem(word, url, icon, request.path_info.startswith(path), **more)

    items = [
        item("Play", "/play/", "play"),
        item("Leaderboard", "/leaderboard/", "leaderboard", short="Ranks"),
        item("Tournaments", "/tournaments/", "tournaments"),
        item("My team", "/my-team/", "team"),
        item("Volunteer", "/volunteer/", "volunteer"),
    ]
    if may(request, Resource.STAFF):
        items.append(item("Instructor", "/instructor/", "instructor", short="Staff"))
    if user.is_authenticated:
        items.append(item(str(user), "/accounts/", "account", apart=True, short="Account"))
    else:
        items.append(item("Sign in", "/accounts/sign-in/", "account", apart=True))
    return items


def frame(request: HttpRequest) -> dict[str, Any]:
    """Return the lazily evaluated context variables that every template receives.

    `frame` has the data that `base.html` shows around the content. `here` is the user's
    `CourseAccess` for the current course, and `may` maps each `Resource` to whether the user may
    access it. `lti` is the current course's connection to a learning platform, or None.
    """
    return {
        "frame": SimpleLazyObject(lambda: _frame(request)),
        "here": SimpleLazyObject(lambda: current_access(request)),
        "may": SimpleLazyObject(lambda: {one: may(request, one) for one in Resource}),
        "lti": SimpleLazyObject(lambda: connection_of(request)),
    }


def _home(request: HttpRequest) -> str:
    return course_of(request).get_absolute_url() if len(course_access(request.user)) > 1 else "/"


def _unread_count(request: HttpRequest) -> int | None:
    """Count the unread notifications, or return None if the user cannot open the course's list."""
    if not (request.user.is_authenticated and current_access(request).is_visible):
        return None
    return unread(request.user.pk, course_of(request)).count()


def _strip(request: HttpRequest) -> LiveStrip | None:
    return live_strip(course_of(request)) if current_access(request).is_visible else None


def _frame(request: HttpRequest) -> dict[str, Any]:
    return {
        "home": _home(request),
        "several": len(course_access(request.user)) > 1,
        "universities": [
            (provider["APP"]["name"], reverse(f"{kind}_login", args=["university"]))
            for kind, provider in settings.SOCIALACCOUNT_PROVIDERS.items()
        ],
        "platforms": SimpleLazyObject(platform_names),
        "unread": _unread_count(request),
        "nav": navigation(request),
        "strip": partial(_strip, request),
        "student_view": is_viewing_as_student(request.user),
        "light_isolation": settings.SANDBOX == "process" and may(request, Resource.MANAGE),
        "retention_days": settings.RETENTION_DAYS,
        "uses_volunteers": uses_volunteers(),
        "version": __version__,
    }
