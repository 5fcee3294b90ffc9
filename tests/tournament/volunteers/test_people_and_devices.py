"""Tests for volunteers, their devices and account keys, and their admission by instructors."""

from __future__ import annotations

import pytest
from django.core.exceptions import ValidationError

from tournament.domain.accounts.models import User
from tournament.domain.courses.models import FIRST
from tournament.volunteers import account_keys
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.models import Device, ProjectEvent
from tournament.volunteers.services import devices, people

pytestmark = pytest.mark.django_db


def events():
    return [(event.action, str(event.actor)) for event in ProjectEvent.objects.order_by("pk")]


def test_a_key_is_forty_hex_digits_and_stable(bob):
    device = devices.create_device(user=bob, name="My laptop")
    key = account_keys.device_key(device)
    assert len(key) == 40
    assert set(key) <= set("0123456789abcdef")
    assert account_keys.device_key(Device.objects.get()) == key
    assert DjangoStore().device(key).owner == bob.pk


def test_a_key_cannot_be_derived_from_the_database_alone(bob, settings):
    device = devices.create_device(user=bob, name="pc")
    key = account_keys.device_key(device)
    settings.SECRET_KEY = "the same database with another secret"
    assert DjangoStore().device(key) is None
    assert account_keys.device_key(device) != key


def test_two_devices_have_two_keys(bob, eve):
    three = [devices.create_device(user=user, name="pc") for user in (bob, bob, eve)]
    assert len({account_keys.device_key(device)[8:] for device in three}) == 3


def test_the_device_id_in_a_key_cannot_be_swapped(bob, eve):
    one, other = (devices.create_device(user=user, name="pc") for user in (bob, eve))
    mixed = f"{other.pk:08x}{account_keys.device_key(one)[8:]}"
    assert DjangoStore().device(mixed) is None


def test_the_key_of_an_inactive_user_is_rejected(bob):
    key = account_keys.device_key(devices.create_device(user=bob, name="pc"))
    bob.is_active = False
    bob.save()
    assert DjangoStore().device(key) is None


def test_a_revoked_key_stays_revoked(bob):
    device = devices.create_device(user=bob, name="pc")
    devices.revoke_device(device=device)
    since = device.revoked_at
    devices.revoke_device(device=device)
    assert device.revoked_at == since is not None


def test_whitespace_in_a_device_name_is_normalised(bob):
    devices.create_device(user=bob, name="  The old   one ")
    assert Device.objects.get().name == "The old one"


@pytest.mark.parametrize("name", ["", "  ", "\u202e", "x" * 41, "---"])
def test_a_device_needs_a_readable_name(bob, name):
    with pytest.raises(ValidationError):
        devices.create_device(user=bob, name=name)
    assert not Device.objects.exists()


def test_the_number_of_devices_per_user_is_limited(bob):
    made = [devices.create_device(user=bob, name="pc") for _ in range(devices.MAX_DEVICES)]
    with pytest.raises(devices.TooManyDevices, match="Revoke"):
        devices.create_device(user=bob, name="one more")
    devices.revoke_device(device=made[0])
    devices.create_device(user=bob, name="one more")


def test_key_use_is_recorded_at_most_once_a_minute(bob, django_assert_num_queries):
    key = account_keys.device_key(devices.create_device(user=bob, name="pc"))
    DjangoStore().device(key)
    assert Device.objects.get().last_seen is not None
    with django_assert_num_queries(1):
        DjangoStore().device(key)


def test_a_user_who_signed_up_with_the_invite_code_is_admitted(bob, eve):
    bob.invited = True
    bob.save()
    assert people.volunteer_of(user=bob).admitted
    assert not people.volunteer_of(user=eve).admitted


def test_signing_up_with_the_invite_code_is_recorded(client, settings):
    settings.REGISTRATION = "invite"
    settings.REGISTRATION_INVITE_CODE = "maze-at-night"
    form = {"username": "zoe", "email": "zoe@uni.example", "password": "correct horse battery"}
    client.post("/accounts/sign-up/", {**form, "invite_code": "maze-at-night"})
    settings.REGISTRATION = "open"
    client.logout()
    client.post("/accounts/sign-up/", {**form, "username": "max", "email": "max@uni.example"})
    assert dict(User.objects.values_list("username", "invited")) == {"zoe": True, "max": False}


def test_admission_and_revocation_are_each_logged_once(ada, bob):
    for _ in range(2):
        people.admit(user=bob, actor=ada, course=FIRST)
    assert people.volunteer_of(user=bob).admitted_by == ada
    for _ in range(2):
        people.revoke_admission(user=bob, actor=ada, course=FIRST)
    assert not people.volunteer_of(user=bob).is_admitted
    assert events() == [("admit", "ada"), ("unadmit", "ada")]


def test_the_boinc_password_can_be_reset(bob):
    old = account_keys.email_password(people.volunteer_of(user=bob))
    people.reset_password(user=bob)
    new = account_keys.email_password(people.volunteer_of(user=bob))
    assert old != new
    assert len(new) == 23


def test_a_name_is_shown_only_if_the_user_opts_in(bob):
    assert not people.volunteer_of(user=bob).shows_name
    people.set_name_visibility(user=bob, shows_name=True)
    assert people.volunteer_of(user=bob).shows_name
