"""Why somebody is asked to sign in: a sentence for each page that needs it.

    @purpose("Reports are for the members of a team.")

A page has its sentence by its address, so it is told on the whole way there.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar
from urllib.parse import urlsplit

from django.http.response import HttpResponseBase
from django.urls import Resolver404, resolve

from tournament.courses.addresses import split

Purpose = str | Callable[..., str]
"""A sentence, or what makes one out of the arguments that the view gets from the address."""
View = TypeVar("View", bound=Callable[..., HttpResponseBase])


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
