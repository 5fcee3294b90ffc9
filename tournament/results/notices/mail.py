"""Notification emails, sent to the users who subscribed to them."""

from __future__ import annotations

import email.message
import email.policy
from email.headerregistry import HeaderRegistry, UnstructuredHeader
from typing import Any

from django.core.mail import EmailMessage
from django.template.loader import render_to_string

from tournament.core.background.mail import NotYet
from tournament.domain.accounts.models import User
from tournament.domain.tournaments.visibility import public_jobs

from .models import Notice, NoticeMail
from .unsubscribe import Subscription

KIND = "notices"
DEADLINE_PREFIX = "deadline"
"""The prefix of `Notice.key` that marks a notification as a deadline reminder."""
MERGE_PREFIX = "merge"
"""The prefix of a notification about merged accounts, which is emailed without a subscription."""
STUCK_PREFIX = "stuck"
"""The prefix of a notification about work that needs an instructor, which is always emailed too."""
_ALWAYS_MAILED = (MERGE_PREFIX, STUCK_PREFIX)


class _UrlHeader(UnstructuredHeader):
    def fold(self: Any, *, policy: email.policy.EmailPolicy) -> str:
        return f"{self.name}: {self}{policy.linesep}"


class _SubscribedEmail(EmailMessage):
    """Keeps `List-Unsubscribe` on one line. Folding would encode its URL, which hides the link."""

    def message(self, *, policy: Any = email.policy.default) -> email.message.EmailMessage:
        headers = HeaderRegistry()
        headers.map_to_type("List-Unsubscribe", _UrlHeader)  # type: ignore[arg-type]
        return super().message(policy=policy.clone(header_factory=headers))


def is_subscribed(user: User, key: str) -> bool:
    """Return True if the user has an email address and subscribes to this type of notification."""
    subscribed = user.mails_deadlines if key.startswith(DEADLINE_PREFIX) else user.mails_notices
    return (subscribed or key.startswith(_ALWAYS_MAILED)) and bool(user.address)


def compose(mail: NoticeMail) -> EmailMessage | None:
    """Build the email for a notification, or return None if the user is not subscribed.

    Raises `NotYet`, which postpones the email, while the notification is about a hidden result.
    """
    notices = Notice.objects.filter(public_jobs()).select_related("user", "course")
    notice = notices.filter(pk=mail.notice_id).first()
    if notice is None:
        raise NotYet
    if not is_subscribed(notice.user, notice.key):
        return None
    topic = "deadlines" if notice.key.startswith(DEADLINE_PREFIX) else "notices"
    subscription = Subscription(notice.user_id, topic)
    first = " ".join(notice.sentence.partition(". ")[0].split())
    subject = f"{notice.title}: {first.removesuffix('.')[:100]}"
    if notice.key.startswith(_ALWAYS_MAILED):
        body = render_to_string("notices/mail.txt", {"notice": notice})
        return EmailMessage(subject, body, to=[notice.user.address])
    return _SubscribedEmail(
        subject,
        render_to_string("notices/mail.txt", {"notice": notice, "subscription": subscription}),
        to=[notice.user.address],
        headers={
            "List-Unsubscribe": f"<{subscription.url}>",
            "List-Unsubscribe-Post": "List-Unsubscribe=One-Click",
        },
    )
