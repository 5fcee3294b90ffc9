"""The context that `base.html` needs on every page."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

from django.conf import settings
from django.http import HttpRequest
from django.urls import reverse
from django.utils.functional import SimpleLazyObject, cached_property

from tournament import __version__
from tournament.classroom.courses.checklist import INITIAL_NAME
from tournament.domain.permissions import Resource, course_access, is_viewing_as_student
from tournament.domain.tournaments.labels import uses_volunteers
from tournament.domain.tournaments.progress import LiveStrip, live_strip
from tournament.results.notices.selectors import unread
from tournament.volunteers.models import Host
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.learning_platform import platform_names, platform_of

MAX_UNREAD_SHOWN = 9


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

    @property
    def word_class(self) -> str:
        """The CSS classes of the full label, `word`, when phones show `short` instead."""
        return "nav-word-wide nav-name" if self.apart else "nav-word-wide"


def navigation(request: HttpRequest) -> list[NavItem]:
    """Return the navigation bar. Staff see *My team* only with a team, *Volunteer* with a host."""
    user, home = request.user, _home(request)

    def item(word: str, path: str, icon: str, *others: str, **more: Any) -> NavItem:
        url = path if more.get("apart") else home + path[1:]
        return NavItem(word, url, icon, request.path_info.startswith((path, *others)), **more)

    items = [
        item("Play", "/play/", "play"),
        item("Leaderboard", "/leaderboard/", "leaderboard", short="Ranks"),
        item("Tournaments", "/tournaments/", "tournaments", "/series/"),
    ]
    is_staff = may(request, Resource.STAFF)
    if not is_staff or current_access(request).team:
        items.append(item("My team", "/my-team/", "team"))
    if not is_staff or (uses_volunteers() and Host.objects.filter(user=user.pk).exists()):
        items.append(item("Volunteer", "/volunteer/", "volunteer"))
    if is_staff:
        items.append(item("Instructor", "/instructor/", "instructor", short="Staff"))
    if user.is_authenticated:
        items.append(item(str(user), "/accounts/", "account", apart=True, short="Account"))
    else:
        items.append(item("Sign in", "/accounts/sign-in/", "account", apart=True))
    return items


@dataclass
class Frame:
    """The data that `base.html` shows around the content. Each value is computed on first use."""

    request: HttpRequest
    version = __version__

    @cached_property
    def home(self) -> str:
        return _home(self.request)

    @property
    def nav(self) -> list[NavItem]:
        return navigation(self.request)

    @property
    def is_in_guide(self) -> bool:
        return self.request.path.startswith("/guide/")

    @property
    def encoding_choice(self) -> object:
        """The encoding of a previewed file, if `encoding_question.offer_change` has set one."""
        return vars(self.request).get("encoding_choice")

    @property
    def several(self) -> bool:
        return len(course_access(self.request.user)) > 1

    @property
    def shows_course(self) -> bool:
        access = current_access(self.request)
        return access.is_visible and (self.several or bool(access.course.archived_at))

    @property
    def brand(self) -> str:
        """The header's title: the course's name, or the site's if the course has its own bar."""
        access = current_access(self.request)
        is_named = access.is_visible and access.course.name != INITIAL_NAME
        return access.course.name if is_named and not self.shows_course else "Pacman Tournament"

    @cached_property
    def unread(self) -> int | None:
        """The number of unread notifications, or None if the user cannot open the course's list."""
        user = self.request.user
        if not (user.is_authenticated and current_access(self.request).is_visible):
            return None
        return unread(user.pk, course_of(self.request)).count()

    @property
    def shows_notifications(self) -> bool:
        return self.unread is not None

    @property
    def unread_label(self) -> str:
        count = self.unread or 0
        return f"{MAX_UNREAD_SHOWN}+" if count > MAX_UNREAD_SHOWN else str(count)

    @cached_property
    def strip(self) -> LiveStrip | None:
        is_visible = current_access(self.request).is_visible
        return live_strip(course_of(self.request)) if is_visible else None

    @property
    def student_view(self) -> bool:
        return is_viewing_as_student(self.request.user)

    @property
    def student_view_target(self) -> str:
        """The URL at which "View as student" starts, quoted for a query string."""
        if self.request.method != "GET" or self.request.path_info.startswith("/instructor/"):
            return self.home
        return quote(self.request.get_full_path())

    @property
    def light_isolation(self) -> bool:
        return settings.SANDBOX == "process" and may(self.request, Resource.MANAGE)

    @cached_property
    def universities(self) -> list[tuple[str, str]]:
        """The name and the sign-in URL of each single sign-on provider."""
        return [
            (provider["APP"]["name"], reverse(f"{kind}_login", args=["university"]))
            for kind, provider in settings.SOCIALACCOUNT_PROVIDERS.items()
        ]

    @cached_property
    def platforms(self) -> str:
        return platform_names()

    @property
    def retention_days(self) -> int | None:
        return settings.RETENTION_DAYS

    @property
    def sends_mail(self) -> bool:
        return settings.HAS_MAIL_SERVER

    @property
    def uses_volunteers(self) -> bool:
        return uses_volunteers()


def frame(request: HttpRequest) -> dict[str, Any]:
    """Return the lazily evaluated context variables that every template receives.

    `frame` has the data that `base.html` shows around the content. `here` is the user's
    `CourseAccess` for the current course, and `may` maps each `Resource` to whether the user may
    access it. `lti` is the current course's learning platform, or None.
    """
    return {
        "frame": Frame(request),
        "here": SimpleLazyObject(lambda: current_access(request)),
        "may": SimpleLazyObject(lambda: {one: may(request, one) for one in Resource}),
        "lti": SimpleLazyObject(lambda: platform_of(request)),
    }


def _home(request: HttpRequest) -> str:
    return course_of(request).get_absolute_url() if len(course_access(request.user)) > 1 else "/"
