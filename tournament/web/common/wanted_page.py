"""A cookie with the page that a visitor wanted before signing in through a learning platform.

The platform's LTI launch cannot carry the URL. The cookie is set when the sign-in page is shown,
because the visitor may open the platform without following that page's link.
"""

from __future__ import annotations

from datetime import timedelta
from urllib.parse import quote, unquote, urlsplit

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.http import url_has_allowed_host_and_scheme

from tournament.classroom.lti.models import Platform

LAUNCH_PATH, LAUNCH_KEY = "/lti/", "lti"  # the session has the launch that waits under this key
_COOKIE, _LIFETIME, _FALLBACK_KEY = "lti-next", timedelta(minutes=30), "lti-fallback"
_MAX_LENGTH = 2_000


def remember(request: HttpRequest, target: str) -> None:
    is_fetched = request.headers.get("Sec-Fetch-Mode", "navigate") != "navigate"
    vars(request)["_wanted_page"] = request.headers.get("Referer", "") if is_fetched else target


def update_cookie(request: HttpRequest, response: HttpResponse) -> None:
    """Store the wanted page in the cookie. Delete the cookie on sign-out or non-LTI sign-in."""
    value = quote(vars(request).get("_wanted_page", ""), safe="")
    session = request.session
    is_new_session = session.session_key != request.COOKIES.get(settings.SESSION_COOKIE_NAME)
    if 0 < len(value) <= _MAX_LENGTH:
        response.set_cookie(
            _COOKIE,
            value,
            _LIFETIME,
            path=LAUNCH_PATH,
            secure=settings.HTTPS,
            httponly=True,
            samesite="Lax",
        )
    elif is_new_session and LAUNCH_KEY not in session and Platform.objects.exists():
        _forget(response)


def remembered(request: HttpRequest) -> str:
    page = unquote(request.COOKIES.get(_COOKIE, ""))
    is_safe = url_has_allowed_host_and_scheme(page, {request.get_host()}, request.is_secure())
    return page if is_safe else ""


def go_to(request: HttpRequest, page: str, *, fallback: str) -> HttpResponse:
    """Redirect to `page`, or to `fallback` if there is none or the user cannot open it."""
    if page:
        request.session[_FALLBACK_KEY] = [unquote(urlsplit(page).path), fallback]
    response = HttpResponseRedirect(page or fallback)
    _forget(response)
    return response


def fall_back(request: HttpRequest) -> HttpResponse | None:
    """Redirect to the fallback if the user may not open the page that `go_to` chose."""
    path, fallback = request.session.get(_FALLBACK_KEY, (None, ""))
    if request.method != "GET" or path != request.path:
        return None
    del request.session[_FALLBACK_KEY]
    return HttpResponseRedirect(fallback)


def _forget(response: HttpResponse) -> None:
    response.delete_cookie(_COOKIE, LAUNCH_PATH, samesite="Lax")
