"""Helpers that keep an LTI launch in the session, and render pages for a platform's iframe."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from dataclasses import asdict
from functools import wraps
from typing import Any

from django.contrib import auth, messages
from django.http import Http404, HttpRequest, HttpResponse
from django.template.loader import render_to_string
from django.utils.cache import add_never_cache_headers

from tournament.classroom.lti import launches
from tournament.classroom.lti.errors import PlatformError
from tournament.classroom.lti.messages import Launch
from tournament.classroom.lti.models import Platform
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.web.common.wanted_page import LAUNCH_KEY
from tournament.web.sso.views import PENDING_TIMEOUT, RANDOM_USERNAME

log = logging.getLogger(__name__)

View = Callable[[Any], HttpResponse]


def keep_launch(request: HttpRequest, launch: Launch) -> None:
    request.session[LAUNCH_KEY] = [asdict(launch), time.time() + PENDING_TIMEOUT]


def waiting_launch(request: HttpRequest) -> tuple[Launch, Platform]:
    """Return the session's launch. Raises Refusal if it expired or another tab has replaced it."""
    data, until = request.session.get(LAUNCH_KEY, (None, 0))
    platform = (
        Platform.objects.registered().filter(pk=data["platform_id"]).first() if data else None
    )
    if platform is None or until < time.time():
        raise Refusal(launches.EXPIRED)
    launch = Launch.from_json(data)
    if request.POST.get("launch", launch.key) != launch.key:
        raise Refusal(launches.EXPIRED)
    return launch, platform


def end_launch(request: HttpRequest) -> None:
    request.session.pop(LAUNCH_KEY, None)


def sign_in(request: HttpRequest, user: User) -> None:
    if not user.is_active:
        raise Refusal("This account has been deactivated. Contact your instructor.")
    if user.last_login is None:
        messages.success(request, RANDOM_USERNAME.format(user))
    if request.user != user:
        auth.login(request, user)


def sign_out(request: HttpRequest, launch: Launch) -> None:
    """Sign the user out, but keep the LTI launch in the session."""
    auth.logout(request)
    keep_launch(request, launch)


def framed_page(title: str, text: str, *, status: int = 200, **context: Any) -> HttpResponse:
    """Render a page that any site may frame. It uses no session, so a click can change nothing.

    Its form may redirect to the platform, which the usual CSP `form-action` would block.
    """
    html = render_to_string("lti/framed.html", {"title": title, "text": text, **context})
    response = HttpResponse(html, status=status)
    policy = {"frame-ancestors": None, "form-action": None}
    vars(response).update(xframe_options_exempt=True, _csp_replace=policy)
    return response


def shows_refusals(title: str) -> Callable[[View], View]:
    """Return a decorator that turns a view's Refusal into a page with this title."""

    def decorate(view: View) -> View:
        @wraps(view)
        def guarded(request: HttpRequest) -> HttpResponse:
            try:
                response = view(request)
            except Refusal as refusal:
                log.warning("LTI request refused: %r", str(refusal))
                status = 502 if isinstance(refusal, PlatformError) else 403
                response = framed_page(title, str(refusal), status=status)
            add_never_cache_headers(response)
            return response

        return guarded

    return decorate


def launch_step(view: View) -> View:
    """Make an LTI view show a Refusal as a page, and answer 404 if no platform is registered."""

    @wraps(view)
    def guarded(request: HttpRequest) -> HttpResponse:
        if not Platform.objects.registered().exists():
            raise Http404("This page does not exist.")
        return view(request)

    return shows_refusals("Sign-in failed")(guarded)
