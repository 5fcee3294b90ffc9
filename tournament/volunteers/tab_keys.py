"""The account key of a browser's tabs, which belongs to that browser's session.

Signing out revokes the key, so the tabs get no more code, and the user's other browsers go on.
"""

from __future__ import annotations

from typing import Any

from django.contrib.sessions.backends.base import SessionBase
from django.http import HttpRequest

from tournament.domain.accounts.models import User

from .models import FOR_TABS, Device
from .services.devices import create_device, revoke_device

_SESSION_KEY = "tab-device"


def device_for_tabs(*, user: User, session: SessionBase) -> Device:
    """Get or create the device that the session's tabs share."""
    device = _device_of(session) or create_device(user=user, name=FOR_TABS)
    session[_SESSION_KEY] = device.pk
    return device


def revoke_on_sign_out(*, request: HttpRequest, **_: Any) -> None:
    """Revoke the session's key. This is a `user_logged_out` receiver."""
    if device := _device_of(request.session):
        revoke_device(device=device)


def _device_of(session: SessionBase) -> Device | None:
    number = session.get(_SESSION_KEY)
    return Device.objects.filter(pk=number, revoked_at=None).first() if number else None
