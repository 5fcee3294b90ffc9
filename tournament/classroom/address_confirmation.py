"""The emailed link that proves an address, for an account or for a sign-up that waits for it.

The link alone proves nothing, because the mailbox's owner may open one that somebody else
requested. Whoever uses it must also control the account, or have made the sign-up.
"""

from __future__ import annotations

from datetime import timedelta

from django.conf import settings
from django.core.mail import EmailMessage
from django.db.models import Q, QuerySet
from django.template.loader import render_to_string
from django.utils import timezone

from tournament.classroom.addresses import claim_own_entries
from tournament.core.background.mail import send_now
from tournament.core.background.work import WorkState
from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.domain.accounts import throttle
from tournament.domain.accounts.addresses import record_proof
from tournament.domain.accounts.models import ConfirmationMail, User, no_address
from tournament.domain.courses.models import Course

KIND = "address-confirmations"
LIFETIME = timedelta(days=3)
EXPIRED = "This link has expired or has already been used."
_SIGN_UP_FIELDS = ("username", "password", "first_name", "last_name", "invited")


def can_confirm(user: User) -> bool:
    """Return True if the user has an unproved address to which the site can send a link."""
    return bool(settings.HAS_MAIL_SERVER and user.address) and not user.email_is_proved


def send_confirmation(user: User) -> None:
    """Email a link to the user's unproved address. Raises Refusal after too many emails."""
    if can_confirm(user):
        request_change(user, user.email)


def must_wait_for_proof(user: User, address: str) -> bool:
    """Return True if the user's proved address stays in force until this new one is proved.

    Otherwise a typo would let the owner of the mistyped address reset the account's password.
    """
    return bool(settings.HAS_MAIL_SERVER) and user.proved_address not in ("", address)


def request_change(user: User, address: str) -> None:
    """Email a link that makes this the user's address. Raises Refusal after too many emails."""
    _count_email(address, (throttle.CONFIRMATION_PER_USER, str(user.pk)))
    _send(ConfirmationMail(user=user, email=address))


def hold_sign_up(unsaved: User, *, target: str) -> ConfirmationMail:
    """Email a link that creates this account and leads to `target`. Until then it does not exist.

    Raises Refusal after too many emails.
    """
    _count_email(unsaved.email)
    account = {name: getattr(unsaved, name) for name in _SIGN_UP_FIELDS}
    mail = ConfirmationMail(email=unsaved.email, sign_up={"account": account, "target": target})
    _send(mail)
    return mail


def _count_email(address: str, *more: tuple[throttle.Limit, str]) -> None:
    limits = [(throttle.CONFIRMATION_PER_EMAIL, address), *more]
    if throttle.retry_after(*limits) is not None:
        raise Refusal("Too many confirmation emails have been requested. Try again in an hour.")
    throttle.record_attempt(*limits)


def _send(mail: ConfirmationMail) -> None:
    expired = ConfirmationMail.objects.filter(created_at__lt=timezone.now() - LIFETIME)
    expired.exclude(state=WorkState.RUNNING).delete()
    mail.save()
    send_now(KIND, mail)


def find(token: str) -> ConfirmationMail | None:
    """Return the email with this link, unless the link has expired or has nothing left to prove."""
    mail = _recent().filter(token=token).select_related("user").first()
    if mail and (user := mail.user):
        return mail if user.is_active and _is_wanted_by(user, mail) else None
    return mail if mail and mail.sign_up else None


def _is_wanted_by(user: User, mail: ConfirmationMail) -> bool:
    """Return True if the link is for the user's typed address, or for their latest new one."""
    if not user.email_is_proved:
        return user.email == mail.email
    later = user.confirmation_mails.filter(pk__gt=mail.pk).exclude(email=mail.email)
    return user.email != mail.email and not later.exists()


def _recent() -> QuerySet[ConfirmationMail]:
    return ConfirmationMail.objects.filter(created_at__gte=timezone.now() - LIFETIME)


def compose(mail: ConfirmationMail) -> EmailMessage | None:
    if (fresh := find(mail.token)) is None:
        return None
    context = {"mail": fresh, "site_url": settings.SITE_URL}
    text = render_to_string("accounts/confirmation_mail.txt", context)
    return EmailMessage("Confirm your email address", text, to=[fresh.email])


def confirm(mail: ConfirmationMail) -> User:
    """Prove the link's address, and return its account, which is created for a sign-up.

    The caller must have checked that the visitor controls the account or made the sign-up.
    """

    def change() -> User:
        lock_rows(Course.objects.all())  # a new account may join a course
        lock_rows(User.objects.filter(Q(email=mail.email) | Q(pk=mail.user_id)))
        if (fresh := find(mail.token)) is None:
            raise Refusal(EXPIRED)
        user = fresh.user or _create_account(fresh)
        if not record_proof(user, fresh.email):
            raise Refusal("An account with this email address already exists. Sign in instead.")
        ConfirmationMail.objects.filter(email=fresh.email).update(sign_up=None)
        return user

    user = atomically(change)
    claim_own_entries(user, staff_too=True)
    return user


def _create_account(mail: ConfirmationMail) -> User:
    user = mail.applicant
    if User.objects.is_name_taken(user.username):
        raise Refusal(f"The username {user.username} has been taken since. Sign up again.")
    user.email = no_address()  # somebody else may have typed the address
    user.save()
    return user
