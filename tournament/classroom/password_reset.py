"""The password reset email. Its link is generated on each delivery attempt and never stored."""

from __future__ import annotations

from datetime import timedelta

from django.conf import settings
from django.contrib.auth.tokens import default_token_generator
from django.core.mail import EmailMessage
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.http import urlsafe_base64_encode

from tournament.classroom.lti.accounts import has_only_platform_sign_in
from tournament.core.background.mail import send_now
from tournament.core.background.work import WorkState
from tournament.domain.accounts.models import PasswordResetMail, User

KIND = "password-resets"


def can_reset_password(user: User) -> bool:
    """Return False if the account has only single sign-on, which the university must control."""
    has_or_needs_one = user.has_usable_password() or has_only_platform_sign_in(user)
    return user.is_active and bool(user.address) and has_or_needs_one


def send_password_reset(user: User) -> None:
    """Try to send a password reset email immediately, replacing any earlier one to this user."""
    PasswordResetMail.objects.filter(user=user).exclude(state=WorkState.RUNNING).delete()
    send_now(KIND, PasswordResetMail.objects.create(user=user))


def compose(mail: PasswordResetMail) -> EmailMessage | None:
    user = User.objects.get(pk=mail.user_id)
    can_reset = can_reset_password(user)
    has_signed_in = user.last_login and user.last_login > mail.created_at
    age = timezone.now() - mail.created_at
    if not can_reset or has_signed_in or age > timedelta(seconds=settings.PASSWORD_RESET_TIMEOUT):
        return None
    context = {
        "user": user,
        "site_url": settings.SITE_URL,
        "uid": urlsafe_base64_encode(str(user.pk).encode()),
        "token": default_token_generator.make_token(user),
    }
    return EmailMessage(
        render_to_string("accounts/reset_subject.txt").strip(),
        render_to_string("accounts/reset_mail.txt", context),
        to=[user.address],
    )
