"""Permission checks for views, and the messages that explain why a visitor must sign in.

A view sets its message through the `requires` decorator, or with a separate decorator:

    @sign_in_reason("Reports are for the members of a team.")

The sign-in and sign-up pages both show the message of the view that their `?next=` parameter points
to.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import TypeVar
from urllib.parse import urlsplit

from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.urls import Resolver404, resolve

from tournament.domain.accounts.models import User
from tournament.domain.permissions import PERMISSIONS, SIGNED_IN, Resource, allowed, require
from tournament.web.common.current_course import course_of, split_course_prefix

SignInReason = str | Callable[..., str]
"""A message, or a function that builds the message from the view's URL arguments."""
ViewFunction = Callable[..., HttpResponseBase]
View = TypeVar("View", bound=ViewFunction)


def sign_in_reason(reason: SignInReason) -> Callable[[View], View]:
    """Return a view decorator that sets the message shown to visitors who must sign in first.

    If a view is decorated more than once, the innermost message is used.
    """

    def decorate(view: View) -> View:
        vars(view).setdefault("purpose", reason)
        return view

    return decorate


def sign_in_reason_for(url: str) -> str:
    """Return the message that explains why `url` requires signing in, or ""."""
    try:
        found = resolve(split_course_prefix(urlsplit(url).path)[1])
    except Resolver404:
        return ""
    reason: SignInReason = getattr(found.func, "purpose", "")
    return reason if isinstance(reason, str) else reason(*found.args, **found.kwargs)


DEFAULT_SIGN_IN_REASONS = {
    Resource.ACCOUNT: "You need an account to see this page.",
    Resource.STAFF: "This page is for instructors and teaching assistants.",
    Resource.MANAGE: "This page is for instructors.",
}
"""The sign-in message for each resource, used unless a view supplies its own."""


def may(request: HttpRequest, resource: Resource) -> bool:
    return allowed(request.user, resource, course_of(request))


def requires(
    resource: Resource, reason: SignInReason = ""
) -> Callable[[ViewFunction], ViewFunction]:
    """Return a view decorator that requires permission to access `resource`.

    Use it only for permissions that do not depend on a team.
    """

    def decorate(view: ViewFunction) -> ViewFunction:
        @wraps(view)
        def guarded(request: HttpRequest, *args: object, **kwargs: object) -> HttpResponseBase:
            by_course = not PERMISSIONS[resource] >= SIGNED_IN
            require(request.user, resource, course_of(request) if by_course else None)
            return view(request, *args, **kwargs)

        return sign_in_reason(reason or DEFAULT_SIGN_IN_REASONS.get(resource, ""))(guarded)

    return decorate


class SignedInRequest(HttpRequest):
    """The type of a request whose user is signed in, for views protected by `requires`."""

    user: User
