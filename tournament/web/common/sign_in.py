"""Middleware that sends anonymous visitors to the sign-in page and back afterwards."""

from __future__ import annotations

from collections.abc import Callable
from urllib.parse import urlsplit

from django.contrib import messages
from django.contrib.auth.views import redirect_to_login
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.urls import reverse

from tournament.domain.permissions import CourseArchived, SignInNeeded
from tournament.web.common import browser_data, wanted_page
from tournament.web.common.current_course import split_course_prefix
from tournament.web.common.forms.origin import origin_of
from tournament.web.common.forms.refusals import Unsent, mark_unsent, return_url

MY_TEAM_PATH = "/my-team/"


class SignInMiddleware:
    """Middleware that redirects to the sign-in page when a view raises `SignInNeeded`.

    It also keeps what the browser stores in step with who is signed in.
    """

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        response = self.get_response(request)
        wanted_page.update_cookie(request, response)
        browser_data.protect(request, response)
        return response

    def process_exception(self, request: HttpRequest, error: Exception) -> HttpResponse | None:
        if isinstance(error, CourseArchived):
            vars(request)["archived"] = str(error)  # for 403.html and the API
        if isinstance(error, PermissionDenied | Http404):
            return wanted_page.fall_back(request)
        return ask_to_sign_in(request) if isinstance(error, SignInNeeded) else None


def ask_to_sign_in(request: HttpRequest) -> HttpResponse:
    if request.method in ("GET", "HEAD"):
        return redirect_to_login(request.get_full_path())
    messages.warning(request, "You were signed out, so nothing was saved. Sign in and try again.")
    if origin := origin_of(request):
        mark_unsent(request, Unsent(origin.signed(), needs_sign_in=True))
        return redirect_to_login(return_url(request, origin))
    return redirect_to_login(_return_url(request))


def _return_url(request: HttpRequest) -> str:
    """Return the URL to go back to after signing in, for a post that does not name its page.

    This is normally the referrer. It is *My team* if the referrer is on another site or below
    `/my-team/`, where forms with errors are shown at URLs that accept only POST.
    """
    referrer = urlsplit(request.headers.get("Referer", ""))
    is_same_site = referrer.netloc == request.get_host()
    if not is_same_site or split_course_prefix(referrer.path)[1].startswith(MY_TEAM_PATH):
        return reverse("agents:my_team")
    return referrer._replace(scheme="", netloc="", fragment="").geturl()
