"""Middleware that sends anonymous visitors to the sign-in page and back afterwards."""

from __future__ import annotations

from collections.abc import Callable
from urllib.parse import urlsplit

from django.contrib import messages
from django.contrib.auth.views import redirect_to_login
from django.http import HttpRequest, HttpResponse
from django.urls import reverse

from tournament.domain.permissions import SignInNeeded
from tournament.web.common.current_course import split_course_prefix
from tournament.web.common.platform_sign_in import remember_wanted_page

MY_TEAM_PATH = "/my-team/"


class SignInMiddleware:
    """Middleware that redirects to the sign-in page when a view raises `SignInNeeded`."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        response = self.get_response(request)
        remember_wanted_page(request, response)
        return response

    def process_exception(self, request: HttpRequest, error: Exception) -> HttpResponse | None:
        return ask_to_sign_in(request) if isinstance(error, SignInNeeded) else None


def ask_to_sign_in(request: HttpRequest) -> HttpResponse:
    if request.method in ("GET", "HEAD"):
        return redirect_to_login(request.get_full_path())
    messages.warning(request, "You were signed out, so nothing was saved. Sign in and try again.")
    return redirect_to_login(_return_url(request))


def _return_url(request: HttpRequest) -> str:
    """Return the URL to go back to after signing in, for a form posted while signed out.

    This is normally the referring page. The *My team* page is used instead in two cases:

    - The referrer is not on this site.
    - The referrer is below `/my-team/`. Forms with errors are shown there at URLs that accept only
      POST, so a redirect to such a URL would fail.
    """
    referrer = urlsplit(request.headers.get("Referer", ""))
    is_same_site = referrer.netloc == request.get_host()
    if not is_same_site or split_course_prefix(referrer.path)[1].startswith(MY_TEAM_PATH):
        return reverse("agents:my_team")
    return referrer._replace(scheme="", netloc="", fragment="").geturl()
