"""Why somebody is asked to sign in: a sentence for each page that needs it.

    @purpose("Reports are for the members of a team.")

A page has its sentence by its address, so it is told on the whole way there.

The type of a request whose sender is known.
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
from tournament.domain.permissions import SIGNED_IN, TABLE, Resource, allowed, require
from tournament.web.common.current_course import course_of, split

Purpose = str | Callable[..., str]
"""A sentence, or what makes one out of the arguments that the view gets from the address."""
ViewFunction = Callable[..., HttpResponseBase]
View = TypeVar("View", bound=ViewFunction)


def purpose(told: Purpose) -> Callable[[View], View]:
    """Decorator for views that are not for everybody; the sentences of inner ones win."""

    def decorate(view: View) -> View:
        vars(view).setdefault("purpose", told)
        return view

    return decorate


def purpose_of(address: str) -> str:
    """What one signs in for who wants to go to this address of the site; "" if nothing says it."""
    try:
        found = resolve(split(urlsplit(address).path)[1])
    except Resolver404:
        return ""
    told: Purpose = getattr(found.func, "purpose", "")
    return told if isinstance(told, str) else told(*found.args, **found.kwargs)


PURPOSES = {
    Resource.ACCOUNT: "You need an account to see this page.",
    Resource.STAFF: "This page is for instructors and teaching assistants.",
    Resource.MANAGE: "This page is for instructors.",
}
"""What visitors read who are asked to sign in, unless a view says more."""


def may(request: HttpRequest, resource: Resource) -> bool:
    """The same of a request's sender, in the course that it is about."""
    return allowed(request.user, resource, course_of(request))


def requires(resource: Resource, told: Purpose = "") -> Callable[[ViewFunction], ViewFunction]:
    """Decorator for views whose right does not depend on a team.

    `told` says what one signs in for who wants to go there (see `purposes`).
    """

    def decorate(view: ViewFunction) -> ViewFunction:
        @wraps(view)
        def guarded(request: HttpRequest, *args: object, **kwargs: object) -> HttpResponseBase:
            by_course = not TABLE[resource] >= SIGNED_IN
            require(request.user, resource, course_of(request) if by_course else None)
            return view(request, *args, **kwargs)

        return purpose(told or PURPOSES.get(resource, ""))(guarded)

    return decorate


class SignedInRequest(HttpRequest):
    """What a view gets behind `requires`, where only people who have signed in come through."""

    user: User
