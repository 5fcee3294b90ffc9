"""Views and error pages for users who return from their university's identity provider."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from dataclasses import asdict
from functools import wraps

from django.contrib import messages
from django.contrib.auth import login
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from tournament.classroom.sso import services
from tournament.classroom.sso.claims import Claims
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.landing import landing_url

log = logging.getLogger(__name__)

PENDING_SESSION_KEY, PENDING_TIMEOUT = "university", 900  # session key, and lifetime in seconds
PROVIDER_UNAVAILABLE = (
    "Your university's sign-in service is not responding. Please try again later."
)
FAILED = (
    "The sign-in was cancelled, or your university's response could not be verified. Please try "
    "again."
)
HAS_ACCOUNT = (
    "An account with your email address already exists. Sign in with your password once to link "
    "that account to your university account. If you have forgotten your password, you can "
    "reset it."
)
RANDOM_USERNAME = "Other people see you as {}. You can set a display name on your account page."
NO_EMAIL = (
    "Your university did not send a verified email address, so this site cannot send you email."
)
NOT_MATCHED = (
    "Your university did not send a verified email address, so you could not be matched to a"
    " course roster. Open the link in your invitation email, or ask your instructor for it."
)
NOT_ON_ROSTER = (
    "No course roster lists {email}. If you are taking a course, open the link in your invitation"
    " email, or ask your instructor for it."
)
View = Callable[..., HttpResponse]


def complete_sign_in(request: HttpRequest, claims: Claims, target: str | None) -> HttpResponse:
    """Sign in the user that the identity provider's claims describe, and redirect to `target`.

    If the identity must first be linked to an existing account, store the claims in the session and
    redirect to the confirmation page. Raise `Refusal` if the user may not sign in.
    """
    if claims.email_problem:
        log.warning(
            "Single sign-on did not provide a usable email address: %s", claims.email_problem
        )
    needs_linking = request.user.is_authenticated and services.owner_of(claims) != request.user
    user = None if needs_linking else services.sign_in(claims)
    if user is None:
        request.session[PENDING_SESSION_KEY] = [
            asdict(claims),
            target,
            time.time() + PENDING_TIMEOUT,
        ]
        is_own = needs_linking or services.has_proved_holder(claims)
        return redirect("accounts:connect" if is_own else "accounts:existing")
    return _enter(request, claims, user, target)


@require_http_methods(["GET", "HEAD", "POST"])
def existing_account(request: HttpRequest) -> HttpResponse:
    """Ask whether the account that typed the user's address is theirs. A POST means no."""
    pending_claims, target, until = request.session.get(PENDING_SESSION_KEY, ({}, "", 0))
    if until < time.time() or request.user.is_authenticated:
        return redirect("accounts:sign_in")
    if request.method != "POST":
        return render(request, "sso/existing_account.html")
    claims = Claims(**pending_claims)
    try:
        user = services.sign_in(claims, has_no_account=True)
    except Refusal as refusal:
        return render_failure(request, str(refusal))
    if user is None:
        return redirect("accounts:connect")
    del request.session[PENDING_SESSION_KEY]
    return _enter(request, claims, user, target)


def _enter(request: HttpRequest, claims: Claims, user: User, target: str | None) -> HttpResponse:
    if user.last_login is None:
        messages.success(request, RANDOM_USERNAME.format(user))
    if warning := _roster_warning(claims, user):
        messages.warning(request, warning)
    login(request, user)
    return redirect(target or landing_url(request))


def _roster_warning(claims: Claims, user: User) -> str:
    """Return the warning to show to a user after single sign-on, or "" if none applies.

    - A user who is missing from the course rosters is warned at their first sign-in. The warning is
      repeated at every sign-in for which the university sends no verified email address.
    - Any other user is warned at their first sign-in if their account has no email address.
    """
    is_new = user.last_login is None
    if services.is_missing_from_rosters(user):
        if not claims.emails:
            return NOT_MATCHED
        return NOT_ON_ROSTER.format(email=claims.emails[0]) if is_new else ""
    return NO_EMAIL if is_new and not user.address else ""


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.ACCOUNT, HAS_ACCOUNT)
def connect(request: SignedInRequest) -> HttpResponse:
    """Ask the user to confirm linking a university identity to their account, and link it on POST.

    Confirmation is required because the browser may be signed in at the university as someone else.
    """
    pending_claims, target, until = request.session.get(PENDING_SESSION_KEY, ({}, "", 0))
    if until < time.time():
        messages.warning(
            request,
            "The request to link your university account has expired. Please try again from "
            "this page.",
        )
        return redirect("accounts:account")
    if request.method != "POST":
        return render(request, "sso/connect.html", {"claims": pending_claims})
    del request.session[PENDING_SESSION_KEY]
    with flash_result(request, "Your university account is now linked. You can use it to sign in."):
        services.connect(Claims(**pending_claims), request.user)
    return redirect(target or landing_url(request))


def render_failure(request: HttpRequest, message: str, status: int = 401) -> HttpResponse:
    return render(request, "sso/failed.html", {"sentence": message}, status=status)


def handle_error(request: HttpRequest, error: Exception | str | None) -> HttpResponse:
    log.warning("Single sign-on failed: %r", error)
    return (
        render_failure(request, PROVIDER_UNAVAILABLE, 503)
        if isinstance(error, OSError)
        else render_failure(request, FAILED)
    )


def catch_provider_errors(view: View) -> View:
    """Render an error page for any exception but `Http404`, as a bad provider can cause any."""

    @wraps(view)
    def guard(request: HttpRequest, **names: str) -> HttpResponse:
        try:
            return view(request, **names)
        except Http404:
            raise
        except Exception as error:
            return handle_error(request, error)

    return guard
