"""Views for resetting a password through an emailed link."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.contrib.auth import views as auth
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse_lazy

from tournament.classroom import unproved_resets
from tournament.domain.accounts.models import User
from tournament.domain.accounts.tokens import revoke_all_tokens

from .forms import NewPasswordForm, ThrottledPasswordResetForm

TOKENS_REVOKED = (
    "Your access tokens have been revoked. Create new ones for the command line and your CI jobs."
)


class Reset(auth.PasswordResetView):
    template_name = "accounts/reset.html"
    form_class = ThrottledPasswordResetForm
    success_url = reverse_lazy("accounts:reset_sent")

    def get_form(self, form_class: Any = None) -> Any:
        form: Any = super().get_form(form_class)
        form.request = self.request
        form.fields["email"].label = "Email address"
        return form


class ResetSent(auth.PasswordResetDoneView):
    template_name = "accounts/reset_sent.html"


class ResetConfirm(auth.PasswordResetConfirmView):
    template_name = "accounts/reset_confirm.html"
    form_class = NewPasswordForm
    success_url = reverse_lazy("accounts:sign_in")
    user: User

    def get_form(self, form_class: Any = None) -> Any:
        """An invalid link has no form, and may have no user."""
        return super().get_form(form_class) if self.validlink else None

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        if "disown" not in request.POST or self.user.email_is_proved:
            return super().post(request, *args, **kwargs)
        entry = unproved_resets.disown(self.user)
        messages.success(request, "That account no longer has your address. Create your own.")
        return redirect(entry.link if entry else "accounts:sign_up")

    def form_valid(self, form: Any) -> HttpResponse:
        """Set the password and revoke all tokens, because an intruder may have created some."""
        with transaction.atomic():
            response = super().form_valid(form)
            revoked = revoke_all_tokens(form.user)
        unproved_resets.confirm_by_password_reset(form.user)
        messages.success(self.request, "Your password has been reset. You can now sign in.")
        if revoked:
            messages.warning(self.request, TOKENS_REVOKED)
        return response
