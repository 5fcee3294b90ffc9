"""Creating and verifying personal access tokens."""

from __future__ import annotations

import hashlib
from collections.abc import Collection
from datetime import datetime

from django.conf import settings
from django.utils import timezone

from pacman_engine.client import token_format

from .models import AccessToken, TokenScope, User


class InvalidToken(Exception):
    """The token is malformed, unknown or revoked. The message tells the user what to do."""


class ExpiredToken(InvalidToken):
    """The token's expiry date has passed."""


def create_token(
    *, user: User, name: str, scopes: Collection[str], expires_at: datetime
) -> tuple[AccessToken, str]:
    """Store a new token. Return its row and its text, which cannot be recovered later."""
    text = token_format.new_token(settings.SITE_URL)
    token = AccessToken.objects.create(
        user=user,
        name=name,
        sha256=_digest(text),
        can_submit=TokenScope.SUBMIT in scopes,
        has_staff_rights=TokenScope.STAFF in scopes,
        expires_at=expires_at,
    )
    return token, text


def verify_token(text: str) -> AccessToken:
    """Return the token with this text, with its user. Raise InvalidToken if it does not work."""
    tokens = AccessToken.objects.select_related("user").filter(user__is_active=True)
    token = (
        tokens.filter(sha256=_digest(text)).first() if token_format.is_well_formed(text) else None
    )
    if token is None:
        raise InvalidToken("The token is not valid, or it has been revoked.")
    if token.expires_at <= timezone.now():
        raise ExpiredToken("The token has expired.")
    return token


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()
