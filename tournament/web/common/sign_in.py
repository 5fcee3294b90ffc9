"""Turns "you must sign in first" into the way to the sign-in page and back."""

from __future__ import annotations

from collections.abc import Callable
from urllib.parse import urlsplit

from django.contrib import messages
from django.contrib.auth.views import redirect_to_login
from django.http import HttpRequest, HttpResponse
from django.urls import reverse

from tournament.domain.permissions import SignInNeeded
from tournament.web.common.current_course import split

MY_TEAM = "/my-team/"


class SignInMiddleware:
    """Redirects to the sign-in page when a view raised SignInNeeded."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        return self.get_response(request)

    def process_exception(self, request: HttpRequest, error: Exception) -> HttpResponse | None:
        if not isinstance(error, SignInNeeded):
            return None
        if request.method in ("GET", "HEAD"):
            return redirect_to_login(request.get_full_path())
        messages.warning(
            request, "You were signed out, so nothing was saved. Sign in and try again."
        )
        return redirect_to_login(_page_before(request))


def _page_before(request: HttpRequest) -> str:
    """The page that a form stood on; My team, whose forms are sent to other addresses."""
    before = urlsplit(request.headers.get("Referer", ""))
    is_ours = before.netloc == request.get_host()
    if not is_ours or split(before.path)[1].startswith(MY_TEAM):
        return reverse("agents:my_team")
    return before._replace(scheme="", netloc="", fragment="").geturl()
