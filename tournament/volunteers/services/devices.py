"""Creating and revoking BOINC account keys, which are stored as `Device` rows."""

from __future__ import annotations

from datetime import timedelta

from django.conf import settings
from django.db import transaction
from django.db.models.functions import Coalesce
from django.utils import timezone

from tournament.core.database.transactions import atomically
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import clean_title
from tournament.volunteers.account_keys import new_nonce
from tournament.volunteers.models import BY_EMAIL, FOR_TABS, MAX_DEVICE_NAME, Device

from .abandoned_results import abandon_results, lock_hosts
from .people import volunteer_of

MAX_DEVICES = 20
MAX_BROWSERS = 100
"""The most browsers with a key for their tabs. One person may sign in to a whole lab."""


class TooManyDevices(Exception):
    """The user already has the maximum number of active keys. `str()` is a message for the user."""


def create_device(*, user: User, name: str) -> Device:
    """Create a device with a new account key.

    Raise ValidationError if the name is invalid, or TooManyDevices if the user has reached the
    limit.
    """
    name = clean_title(name, max_length=MAX_DEVICE_NAME)
    if name == FOR_TABS:
        _revoke_old_tab_keys(user)
    with transaction.atomic():
        User.objects.select_for_update().get(pk=user.pk)
        others = user.devices.filter(revoked_at=None).exclude(name=FOR_TABS)
        if name != FOR_TABS and others.count() >= MAX_DEVICES:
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
    device = user.devices.filter(revoked_at=None, name=BY_EMAIL).order_by("pk").first()
    return device or create_device(user=user, name=BY_EMAIL)


def _revoke_old_tab_keys(user: User) -> None:
    """Make room for one more browser, and revoke the keys that expired sessions left behind."""
    expired = timezone.now() - timedelta(seconds=settings.SESSION_COOKIE_AGE)
    keys = user.devices.filter(revoked_at=None, name=FOR_TABS)
    latest_first = keys.annotate(used=Coalesce("last_seen", "created_at")).order_by("-used")
    for place, device in enumerate(latest_first, start=1):
        if place >= MAX_BROWSERS or device.used < expired:
            revoke_device(device=device)
