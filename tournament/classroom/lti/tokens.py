"""Values that work only once, whichever web process receives them."""

from __future__ import annotations

import hashlib
import secrets
from datetime import datetime, timedelta
from typing import Any

from django.utils import timezone

from .models import OneTimeToken


def issue(purpose: str, data: Any, lifetime: timedelta) -> str:
    token = secrets.token_urlsafe(32)
    remember(purpose, token, timezone.now() + lifetime, data)
    return token


def remember(purpose: str, token: str, until: datetime, data: Any = None) -> bool:
    """Store a token, and return False if it is already stored."""
    OneTimeToken.objects.filter(expires_at__lt=timezone.now()).delete()
    fields = {"data": data, "expires_at": until}
    return OneTimeToken.objects.get_or_create(fields, sha256=_digest(purpose, token))[1]


def find(purpose: str, token: str) -> OneTimeToken | None:
    valid = OneTimeToken.objects.filter(expires_at__gte=timezone.now())
    return valid.filter(sha256=_digest(purpose, token)).first()


def use(purpose: str, token: str) -> Any:
    """Delete a token and return its data. Of concurrent callers, all but one get None."""
    row = find(purpose, token)
    return row.data if row and OneTimeToken.objects.filter(pk=row.pk).delete()[0] else None


def _digest(purpose: str, token: str) -> str:
    return hashlib.sha256(f"{purpose}|{token}".encode(errors="replace")).hexdigest()
