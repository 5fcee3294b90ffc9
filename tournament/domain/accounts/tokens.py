"""Creating, verifying and revoking personal access tokens."""

from __future__ import annotations

import hashlib
from collections.abc import Collection
from contextlib import suppress
from datetime import datetime, timedelta

from django.conf import settings
from django.db import DatabaseError
from django.db.models import Q, QuerySet
from django.utils import timezone

from pacman_engine.client import token_format
from tournament.core.database.optional_writes import update_unless_busy
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal

from .models import AccessToken, TokenScope, User

MAX_TOKENS = 20
"""The number of unexpired tokens that one user may have."""
LAST_USED_INTERVAL = timedelta(minutes=1)
KEEP_EXPIRED = timedelta(days=30)
"""How long an expired token stays in its user's list, and is reported as expired to clients."""


class InvalidToken(Exception):
    """The token is malformed, unknown or revoked. The message tells the user what to do."""


class ExpiredToken(InvalidToken):
    """The token's expiry date has passed."""


class NameTaken(Refusal):
    """The user already has an unexpired token with this name."""


def issue_token(
    *, user: User, name: str, scopes: Collection[str], expires_at: datetime
) -> tuple[AccessToken, str]:
    """Create a token that a signed-in user asked for. Return its row and its text.

    Raises NameTaken, so that a repeated request creates no second token. Raises Refusal if the user
    has too many tokens, or if the account was closed or recovered after the request began.
    """

    def issue() -> tuple[AccessToken, str]:
        current = User.objects.select_for_update().filter(pk=user.pk).first()
        if current is None or not current.is_active or current.password != user.password:
            raise Refusal("Your account has just been changed. Sign in again.")
        names = [one.name.casefold() for one in unexpired_tokens(user)]
        if name.casefold() in names:
            raise NameTaken(
                "You already have a token with this name, and it cannot be shown again."
                " Choose another name, or revoke that token first."
            )
        if len(names) >= MAX_TOKENS:
            raise Refusal(f"You can have at most {MAX_TOKENS} tokens. Revoke one first.")
        return create_token(user=user, name=name, scopes=scopes, expires_at=expires_at)

    return atomically(issue)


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


def unexpired_tokens(user: User) -> QuerySet[AccessToken]:
    return user.access_tokens.filter(expires_at__gt=timezone.now())


def verify_token(text: str) -> AccessToken:
    """Return the token with this text, with its user. Raise InvalidToken if it does not work."""
    if not token_format.is_well_formed(text):
        raise InvalidToken("This is not a valid token. Check that you copied all of it.")
    tokens = AccessToken.objects.select_related("user").filter(user__is_active=True)
    token = tokens.filter(sha256=_digest(text)).first()
    if token is None:
        raise InvalidToken("The token is not valid, or it has been revoked.")
    if token.is_expired:
        raise ExpiredToken("The token has expired.")
    return token


def record_use(token: AccessToken) -> None:
    """Update the token's "last used" time, at most once per `LAST_USED_INTERVAL`.

    If the database is busy or cannot be written, the update is left to a later request.
    """
    now = timezone.now()
    if token.last_used_at and abs(now - token.last_used_at) < LAST_USED_INTERVAL:
        return
    unchanged = AccessToken.objects.filter(pk=token.pk, last_used_at=token.last_used_at)
    with suppress(DatabaseError):
        update_unless_busy(unchanged, last_used_at=now)


def revoke_token(token: AccessToken) -> None:
    atomically(AccessToken.objects.filter(pk=token.pk).delete)


def revoke_all_tokens(user: User) -> int:
    """Revoke all of the user's tokens, and return the number that had not expired."""
    count = unexpired_tokens(user).count()
    user.access_tokens.all().delete()
    return count


def obsolete_tokens() -> QuerySet[AccessToken]:
    """Return the tokens that expired long ago, and those of deactivated accounts."""
    long_expired = Q(expires_at__lt=timezone.now() - KEEP_EXPIRED)
    return AccessToken.objects.filter(long_expired | Q(user__is_active=False))


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()
