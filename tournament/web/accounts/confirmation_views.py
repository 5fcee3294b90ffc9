"""Views that send and accept the link that proves an email address."""

from __future__ import annotations

from django.contrib import messages
from django.contrib.auth import login
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.classroom import address_confirmation
from tournament.domain.accounts.models import ConfirmationMail
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.landing import landing_url

from .forms import ConfirmationForm, SignUpForm

_OWN_SIGN_UP = "sign_up"  # the session key for the token of this browser's waiting sign-up
LINK_SENT = "To confirm your address, open the link that we are sending to {}."


def hold_sign_up(request: HttpRequest, form: SignUpForm, target: str) -> HttpResponse:
    """Send the link that completes a sign-up. Raises Refusal after too many emails."""
    unsaved = form.save(commit=False)
    unsaved.email = form.contested_address or unsaved.email
    request.session[_OWN_SIGN_UP] = address_confirmation.hold_sign_up(unsaved, target=target).token
    if form.contested_address:
        messages.warning(
            request,
            "An account already has this address, but has not confirmed it. If that account is"
            " yours, sign in or reset its password instead.",
        )
    return redirect("accounts:sign_up_sent")


@require_safe
def sign_up_sent(request: HttpRequest) -> HttpResponse:
    return render(request, "accounts/sign_up_sent.html")


@require_POST
@requires(Resource.ACCOUNT)
def send_confirmation(request: SignedInRequest) -> HttpResponse:
    if address_confirmation.can_confirm(request.user):
        with flash_result(request, LINK_SENT.format(request.user.email)):
            address_confirmation.send_confirmation(request.user)
    return redirect("accounts:account")


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
def confirm_email(request: HttpRequest, token: str) -> HttpResponse:
    """Prove the address on POST, if the visitor also shows that the account is theirs."""
    if (mail := address_confirmation.find(token)) is None:
        return render(request, "accounts/confirm_email.html", {"mail": None}, status=404)
    data = request.POST if request.method == "POST" else None
    form = ConfirmationForm(mail.applicant, data, is_known=_is_applicant(request, mail))
    if form.is_valid():
        with flash_result(request, "Your email address is confirmed."):
            login(request, address_confirmation.confirm(mail))
            return redirect((mail.sign_up or {}).get("target") or landing_url(request))
        return redirect(request.path)
    context, status = {"mail": mail, "form": form}, 422 if form.errors else 200
    return render(request, "accounts/confirm_email.html", context, status=status)


def _is_applicant(request: HttpRequest, mail: ConfirmationMail) -> bool:
    if mail.user:
        return request.user == mail.user
    return bool(request.session.get(_OWN_SIGN_UP) == mail.token)
