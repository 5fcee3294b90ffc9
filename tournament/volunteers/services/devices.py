"""Creating and revoking BOINC account keys, which are stored as `Device` rows."""

from __future__ import annotations

from django.db import transaction
from django.utils import timezone

from tournament.core.database.transactions import atomically
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import clean_title
from tournament.volunteers.account_keys import new_nonce
from tournament.volunteers.models import BY_EMAIL, FOR_TABS, MAX_DEVICE_NAME, Device

from .abandoned_results import abandon_results, lock_hosts
from .people import volunteer_of

MAX_DEVICES = 20


class TooManyDevices(Exception):
    """The user already has the maximum number of active keys. `str()` is a message for the user."""


def create_device(*, user: User, name: str) -> Device:
    """Create a device with a new account key.

    Raise ValidationError if the name is invalid, or TooManyDevices if the user has reached the
    limit.
    """
    name = clean_title(name, max_length=MAX_DEVICE_NAME)
    with transaction.atomic():
        User.objects.select_for_update().get(pk=user.pk)
        if user.devices.filter(revoked_at=None).count() >= MAX_DEVICES:
            raise TooManyDevices(
                f"You can have at most {MAX_DEVICES} keys. Revoke one that you no longer use."
            )
        volunteer_of(user=user)
        return Device.objects.create(user=user, name=name, nonce=new_nonce())


def revoke_device(*, device: Device) -> None:
    """Revoke the device's account key and immediately reassign its hosts' work."""

    def revoke() -> None:
        lock_hosts(device=device.pk)
        revoked = Device.objects.filter(pk=device.pk, revoked_at=None)
        if revoked.update(revoked_at=timezone.now()):
            abandon_results(host__device=device.pk)

    atomically(revoke)
    device.refresh_from_db(fields=["revoked_at"])


def device_for_email(*, user: User) -> Device:
    return _get_or_create_device(user, BY_EMAIL)


def device_for_tabs(*, user: User) -> Device:
    """Get or create the device that all of the user's browser tabs share."""
    return _get_or_create_device(user, FOR_TABS)


def _get_or_create_device(user: User, name: str) -> Device:
    device = user.devices.filter(revoked_at=None, name=name).order_by("pk").first()
    return device or create_device(user=user, name=name)
