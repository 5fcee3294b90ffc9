"""Fixtures for the volunteer computing tests."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, datetime
from typing import Any

import pytest

from tournament.domain.accounts.models import User
from tournament.volunteers import account_keys
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.models import Device
from tournament.volunteers.services.people import volunteer_of


@pytest.fixture
def make_volunteers_device(db: None) -> Callable[..., Any]:
    """Return a function that registers a volunteer's computer for the named user.

    The function creates the user if necessary, and returns (`Device` row, account key).
    """

    def make(name: str, *, email: str = "", admitted: bool = True, created: float = 0.0) -> Any:
        user = User.objects.filter(username=name).first()
        if user is None:
            user = User.objects.create(username=name, email=email or f"{len(name)}{name}@x.example")
            volunteer = volunteer_of(user=user)
            volunteer.admitted = admitted
            volunteer.save()
        made = datetime.fromtimestamp(created, UTC)
        device = Device.objects.create(
            user=user, name="a device", nonce=account_keys.new_nonce(), created_at=made
        )
        key = account_keys.device_key(device)
        return DjangoStore().device(key), key

    return make
