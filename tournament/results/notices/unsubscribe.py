"""Links that turn off one type of notification email without a sign-in (RFC 8058)."""

from __future__ import annotations

from dataclasses import dataclass

from django.conf import settings
from django.core import signing
from django.urls import reverse

from tournament.domain.accounts.models import User

SALT = "tournament.notices.unsubscribe"
TOPICS = {"notices": "notifications", "deadlines": "deadline reminders"}
"""The label of each topic. The user's setting for a topic is the field `mails_TOPIC`."""


@dataclass(frozen=True)
class Subscription:
    user_id: int
    topic: str

    @classmethod
    def from_token(cls, token: str) -> Subscription | None:
        try:
            user_id, topic = signing.Signer(salt=SALT, sep=".").unsign(token).split("-")
        except signing.BadSignature:
            return None
        return cls(int(user_id), topic)

    @property
    def url(self) -> str:
        """The unsubscribe link. It does not expire, and it grants no other access."""
        token = signing.Signer(salt=SALT, sep=".").sign(f"{self.user_id}-{self.topic}")
        return settings.SITE_URL + reverse("notices:unsubscribe", args=[token])

    @property
    def label(self) -> str:
        return TOPICS[self.topic]

    def is_active(self) -> bool:
        return User.objects.filter(pk=self.user_id, **{f"mails_{self.topic}": True}).exists()

    def cancel(self) -> None:
        User.objects.filter(pk=self.user_id).update(**{f"mails_{self.topic}": False})

    def others(self) -> list[Subscription]:
        others = (Subscription(self.user_id, topic) for topic in TOPICS if topic != self.topic)
        return [other for other in others if other.is_active()]
