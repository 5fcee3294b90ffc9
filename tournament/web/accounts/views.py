"""Views for signing up, signing in and out, and editing an account."""

from __future__ import annotations

from contextlib import suppress
from functools import cached_property
from typing import Any

from django.conf import settings
from django.contrib import messages
from django.contrib.auth import login, update_session_auth_hash
from django.contrib.auth import views as auth
from django.contrib.auth.forms import PasswordChangeForm
from django.forms import Form
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.http import url_has_allowed_host_and_scheme
from django.views.decorators.http import require_http_methods, require_safe

from tournament.classroom import accounts, address_confirmation
from tournament.classroom.lti.models import IDENTITY_PREFIX
from tournament.classroom.password_reset import can_reset_password
from tournament.core.errors import Refusal
from tournament.domain.accounts import throttle
from tournament.domain.accounts.models import Identity
from tournament.domain.accounts.tokens import unexpired_tokens
from tournament.domain.permissions import Resource
from tournament.web.agents.offers import Offer, offer_at, welcome
from tournament.web.common.access import SignedInRequest, requires, sign_in_reason_for
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.landing import landing_url
from tournament.web.common.platform_sign_in import platform_sign_in

from .confirmation_views import LINK_SENT, hold_sign_up
from .forms import EmailForm, NameForm, SignInForm, SignUpForm, label_new_password

SIGN_IN_REASON = "Sign in to change your name, email address or password."
TOKENS_KEPT = (
    "Your access tokens still work. If someone else may have used your account, revoke them."
)


def _next_url(request: HttpRequest) -> str:
    """Return the request's `next` URL if it is on this site, or else an empty string."""
    target = request.POST.get("next") or request.GET.get("next", "")
    is_safe = url_has_allowed_host_and_scheme(
        target, allowed_hosts={request.get_host()}, require_https=request.is_secure()
    )
    return target if is_safe else ""


def _next_page_context(request: HttpRequest, target: str, offer: Offer | None) -> dict[str, Any]:
    purpose = offer.text if offer else sign_in_reason_for(target)
    platform = platform_sign_in(request, target, offer.team.course if offer else None)
    return {"next": target, "offer": offer, "purpose": purpose, "platform": platform}


def _continue(request: HttpRequest, target: str, offer: Offer | None) -> HttpResponse:
    """Redirect after sign-up or sign-in, first joining `offer`'s team if the user chose to.

    If joining fails, the invitation page at `target` explains why.
    """
    if offer and "join" in request.POST:
        with suppress(Refusal):
            return welcome(request, offer.join(user=request.user))
    return redirect(target or landing_url(request))


@require_http_methods(["GET", "HEAD", "POST"])
def sign_up(request: HttpRequest) -> HttpResponse:
    target = _next_url(request)
    if request.user.is_authenticated:
        return redirect(target or landing_url(request))
    offer = offer_at(target)
    initial = {"email": offer.email} if offer else {}
    form = SignUpForm(request.POST or None, initial=initial, can_wait=True)
    throttle_key = (throttle.SIGN_UP_PER_IP, throttle.client_address(request))
    if request.method == "POST" and throttle.retry_after(throttle_key) is not None:
        form.add_error(None, "Too many sign-ups have come from your network. Try again in an hour.")
    elif request.method == "POST" and form.is_valid():
        throttle.record_attempt(throttle_key)
        if not form.needs_proof:
            login(request, user := form.save())
            if address_confirmation.can_confirm(user):
                messages.success(request, LINK_SENT.format(user.email))
            return _continue(request, target, offer)
        try:
            return hold_sign_up(request, form, target)
        except Refusal as refusal:
            form.add_error(None, str(refusal))
    context = {"form": form, **_next_page_context(request, target, offer)}
    return render(request, "accounts/sign_up.html", context, status=_status(form))


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_safe
def account(request: SignedInRequest) -> HttpResponse:
    identities = Identity.objects.filter(user=request.user.pk)
    single_sign_on = identities.exclude(provider__startswith=IDENTITY_PREFIX)
    can_reset = settings.HAS_MAIL_SERVER and can_reset_password(request.user)
    can_set_password = can_reset and not request.user.has_usable_password()
    context = {
        "single_sign_on": single_sign_on,
        "can_set_password": can_set_password,
        "can_confirm": address_confirmation.can_confirm(request.user),
    }
    return render(request, "accounts/account.html", context)


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_http_methods(["GET", "HEAD", "POST"])
def change_email(request: SignedInRequest) -> HttpResponse:
    form = EmailForm(request.user, request.POST or None)
    if request.method == "POST" and form.is_valid():
        _change_address(request, form.cleaned_data["email"])
        return redirect("accounts:account")
    return render(request, "accounts/change_email.html", {"form": form}, status=_status(form))


def _change_address(request: SignedInRequest, address: str) -> None:
    user, sent = request.user, LINK_SENT.format(address)
    if address_confirmation.must_wait_for_proof(user, address):
        with flash_result(request, f"{sent} Until then, your address stays {user.address}."):
            address_confirmation.request_change(user, address)
        return
    accounts.change_email(user=user, email=address)
    messages.success(request, "Your email address has been changed.")
    if address_confirmation.can_confirm(user):
        with flash_result(request, sent):
            address_confirmation.send_confirmation(user)


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_http_methods(["GET", "HEAD", "POST"])
def change_name(request: SignedInRequest) -> HttpResponse:
    form = NameForm(request.POST or None, instance=request.user)
    if request.method == "POST" and form.is_valid():
        form.save()
        messages.success(request, "Your name has been changed.")
        return redirect("accounts:account")
    return render(request, "accounts/change_name.html", {"form": form}, status=_status(form))


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_http_methods(["GET", "HEAD", "POST"])
def change_password(request: SignedInRequest) -> HttpResponse:
    form = PasswordChangeForm(request.user, request.POST or None)
    form.fields["old_password"].label = "Current password"
    label_new_password(form)
    if request.method == "POST" and form.is_valid():
        update_session_auth_hash(request, form.save())
        messages.success(request, "Your password has been changed.")
        if unexpired_tokens(request.user).exists():
            messages.warning(request, TOKENS_KEPT)
        return redirect("accounts:account")
    return render(request, "accounts/change_password.html", {"form": form}, status=_status(form))


def _status(form: Form) -> int:
    return 422 if form.is_bound and form.errors else 200


class SignIn(auth.LoginView):
    template_name = "accounts/sign_in.html"
    authentication_form = SignInForm
    redirect_authenticated_user = True

    @cached_property
    def offer(self) -> Offer | None:
        return offer_at(self.get_redirect_url())

    def get_default_redirect_url(self) -> str:
        return landing_url(self.request)

    def get_initial(self) -> dict[str, Any]:
        return {"username": self.offer.sign_in_name} if self.offer else {}

    def get_context_data(self, **more: Any) -> dict[str, Any]:
        context = super().get_context_data(**more)
        return {**context, **_next_page_context(self.request, context["next"], self.offer)}

    def form_valid(self, form: Any) -> HttpResponse:
        super().form_valid(form)
        return _continue(self.request, self.get_success_url(), self.offer)

    def form_invalid(self, form: Form) -> HttpResponse:
        return self.render_to_response(self.get_context_data(form=form), status=422)


class SignOut(auth.LogoutView):
    http_method_names = ["post"]
