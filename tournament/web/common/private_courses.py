"""Middleware that restricts a private course to the people who are enrolled in it.

Every view is denied to everyone else, unless this module lists it as an exception.
"""

from __future__ import annotations

from collections.abc import Callable

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import ResolverMatch, reverse
from django.utils.cache import patch_cache_control

from tournament.domain.agents.enrolled_people import may_be_invited
from tournament.domain.courses.enrolment import ARCHIVED, exclusion_reason
from tournament.web.accounts.forms import SignInForm
from tournament.web.common.current_course import course_of, current_access, resolved_access
from tournament.web.common.platform_sign_in import platform_sign_in
from tournament.web.common.sign_in import ask_to_sign_in

_SITE_NAMESPACES = {"accounts", "guide", "api_reference", "lti", "boinc", "boinc_at_the_top"}
_SITE_VIEWS = {"guide", "get_started", "kit", "runtime", "image", "favicon", "arrival"}
_API_NAMESPACE = "api"  # `web.api.access` makes the same check once it knows the token's user
_OPEN_NAMESPACE = "courses"  # the course list and roster invitations
_OPEN_VIEWS = {
    # The ways to join a course, and to stop its emails.
    "course:enrol",
    "agents:invitation",
    "agents:join",
    "notices:unsubscribe",
    # A volunteer's own keys and computers. These pages do not name a private course's jobs.
    "volunteers:start",
    "volunteers:live_approval",
    "volunteers:attach_tab",
    "volunteers:add_device",
    "volunteers:revoke_device",
    "volunteers:new_password",
    "volunteers:show_name",
    "volunteers:everybody",
    "volunteers:hosts",
    "volunteers:live_hosts",
    "volunteers:host",
    "volunteers:live_host",
    # These views check access themselves, because a digest or a secret in the URL decides it.
    "replays:gif",
    "replays:still",
    "play:team",
    "series:calendar",
}


def is_site_view(found: ResolverMatch) -> bool:
    """Return True for a view that has nothing to do with any course, such as signing in."""
    single_sign_on = tuple(f"{kind}_" for kind in settings.SOCIALACCOUNT_PROVIDERS)
    return (
        found.namespace in _SITE_NAMESPACES
        or found.view_name in _SITE_VIEWS
        or found.view_name.startswith(single_sign_on)
    )


def is_open_view(found: ResolverMatch) -> bool:
    """Return True for a view that people outside a private course may request."""
    return (
        is_site_view(found)
        or found.namespace in (_OPEN_NAMESPACE, _API_NAMESPACE)
        or found.view_name in _OPEN_VIEWS
    )


class PrivateCourseMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        response = self.get_response(request)
        access = resolved_access(request)
        if access and access.course.is_private:
            patch_cache_control(response, private=True)
        return response

    def process_view(self, request: HttpRequest, *_: object) -> HttpResponse | None:
        found = request.resolver_match
        if (found and is_open_view(found)) or current_access(request).is_visible:
            return None
        return private_course_page(request)


def private_course_page(request: HttpRequest) -> HttpResponse:
    """Tell an outsider that the course is private, and offer to sign in or to join it.

    At `/`, the page has status 200 and contains the scheduler's URL, because BOINC clients read it.
    """
    course, user, is_home = course_of(request), request.user, request.path_info == "/"
    context: dict[str, object]
    if user.is_authenticated:
        closed = ARCHIVED.format(course) if course.archived_at else exclusion_reason(course, user)
        context = {"closed": closed, "may_be_invited": may_be_invited(user, course)}
    elif request.method in ("GET", "HEAD"):
        target = request.get_full_path()
        platform = platform_sign_in(request, target, course)
        context = {"form": SignInForm(request), "next": target, "platform": platform}
    else:
        return ask_to_sign_in(request)
    if is_home:
        context["scheduler_url"] = f"{settings.SITE_URL}{reverse('boinc:scheduler')}"
    return render(request, "courses/private.html", context, status=200 if is_home else 403)
