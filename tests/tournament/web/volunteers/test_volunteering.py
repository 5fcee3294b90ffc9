"""Tests for the *Volunteer* page: keys, the BOINC password, public names and setup warnings."""

from __future__ import annotations

import pytest

from tests.tournament.volunteers.boinc_factories import (
    make_app_version,
    make_device,
    make_host,
    make_volunteer,
)
from tournament.volunteers.account_keys import device_key, email_password
from tournament.volunteers.models import Device, Volunteer
from tournament.volunteers.services.devices import MAX_DEVICES, device_for_email

pytestmark = pytest.mark.django_db
URL = "http://127.0.0.1:8000/"
NOT_ADMITTED = 'id="not-admitted"'
UNSUPPORTED, UNTESTED = ">not supported yet<", ">untested<"


@pytest.fixture(autouse=True)
def _address(settings):
    settings.SITE_URL = "http://127.0.0.1:8000"


def test_a_visitor_sees_how_it_works_and_where_to_sign_in(anonymous, text_of):
    page = text_of(anonymous, "/volunteer/")
    assert "Is it safe?" in page
    assert f"--project_attach {URL} YOUR_KEY" in page
    assert "/accounts/sign-in/?next=/volunteer/" in page
    assert 'id="boinc-password"' not in page


def test_a_new_key_is_filled_into_the_commands_of_every_system(client_of, vic, text_of):
    client = client_of(vic)
    response = client.post("/volunteer/keys/", {"name": "Old laptop"})
    device = Device.objects.get(user=vic)
    page = text_of(client, response.url.partition("#")[0])
    assert "Attach Old laptop" in page
    attach = f"--project_attach {URL} {device_key(device)}"
    assert f"sudo boinccmd {attach}" in page
    assert page.count(attach) == 3


def test_viewing_the_page_does_not_register_a_volunteer(client_of, vic, text_of):
    text_of(client_of(vic), "/volunteer/")
    text_of(client_of(vic), "/volunteer/hosts/")
    assert not Volunteer.objects.exists()


@pytest.mark.parametrize("name", ["", "x" * 41, "\u202ekool"])
def test_a_bad_name_for_a_computer_is_explained(name, client_of, vic):
    response = client_of(vic).post("/volunteer/keys/", {"name": name})
    assert response.status_code == 422
    assert 'class="errorlist"' in response.content.decode()
    assert not Device.objects.exists()


def test_a_person_has_a_limited_number_of_keys(client_of, vic):
    make_volunteer(vic)
    for number in range(MAX_DEVICES):
        make_device(vic, f"number {number}")
    response = client_of(vic).post("/volunteer/keys/", {"name": "one more"})
    assert response.status_code == 422
    assert "Revoke one" in response.content.decode()


def test_a_key_is_shown_to_its_owner_only(client_of, bob, eve, text_of):
    device = make_device(bob)
    path = f"/volunteer/?device={device.pk}"
    assert device_key(device) in text_of(client_of(bob), path)
    assert device_key(device) not in text_of(client_of(eve), path)


def test_a_revoked_key_is_hidden_and_only_its_owner_can_revoke_it(client_of, bob, eve, text_of):
    device = make_device(bob, "laptop")
    path = f"/volunteer/keys/{device.pk}/revoke/"
    assert client_of(eve).post(path).status_code == 404
    device.refresh_from_db()
    assert device.revoked_at is None
    client_of(bob).post(path)
    device.refresh_from_db()
    assert device.revoked_at is not None
    page = text_of(client_of(bob), f"/volunteer/?device={device.pk}")
    assert device_key(device) not in page


def test_the_boinc_password_is_made_shown_and_changed(client_of, vic, text_of):
    client = client_of(vic)
    assert "Create BOINC password" in text_of(client, "/volunteer/")
    client.post("/volunteer/password/")
    first = email_password(Volunteer.objects.get(user=vic))
    assert first in text_of(client, "/volunteer/")
    client.post("/volunteer/password/")
    page = text_of(client, "/volunteer/")
    assert first not in page
    assert email_password(Volunteer.objects.get(user=vic)) in page


def test_pages_with_keys_are_not_cached(client_of, bob):
    assert "no-store" in client_of(bob).get("/volunteer/")["Cache-Control"]


def test_an_unapproved_volunteer_sees_a_notice(client_of, vic, ada, text_of):
    make_volunteer(vic, admitted=False)
    for path in ("/volunteer/", "/volunteer/hosts/"):
        assert NOT_ADMITTED in text_of(client_of(vic), path)
        assert NOT_ADMITTED not in text_of(client_of(ada), path)
    make_volunteer(vic)
    assert NOT_ADMITTED not in text_of(client_of(vic), "/volunteer/")


def test_the_page_shows_which_systems_are_supported(client_of, vic, settings, text_of):
    settings.PYMW_INTERFACE = "boinc"
    nothing = text_of(client_of(vic), "/volunteer/")
    assert "has not been published" in nothing
    assert nothing.count(UNSUPPORTED) == 5
    make_app_version()
    page = text_of(client_of(vic), "/volunteer/")
    assert "Linux on 64-bit Intel and AMD processors" in page
    assert page.count(UNSUPPORTED) == 2
    make_app_version("windows_x86_64")
    make_app_version("arm64-apple-darwin")
    assert UNSUPPORTED not in text_of(client_of(vic), "/volunteer/")
    assert "attached computers will be idle" not in page


def test_a_site_without_volunteer_computing_shows_a_notice(client_of, vic, settings, text_of):
    settings.PYMW_INTERFACE = "multicore"
    assert "attached computers will be idle" in text_of(client_of(vic), "/volunteer/")


def test_volunteers_are_named_publicly_only_if_they_opt_in(
    project_data, anonymous, client_of, eve, text_of
):
    page = text_of(anonymous, "/volunteer/everybody/")
    assert ">bob" in page
    assert ">eve" not in page
    assert ">Anonymous volunteer" in page
    client_of(eve).post("/volunteer/name/", {"shows_name": "1"})
    assert ">eve" in text_of(anonymous, "/volunteer/everybody/")
    client_of(eve).post("/volunteer/name/", {"shows_name": ""})
    assert ">eve" not in text_of(anonymous, "/volunteer/everybody/")


def test_a_volunteer_with_credit_sees_their_rank(project_data, client_of, bob, vic, text_of):
    expected = '<dt>Rank</dt><dd><a href="/volunteer/everybody/">#2<'
    assert expected in text_of(client_of(bob), "/volunteer/")
    make_volunteer(vic)
    assert "<dt>Rank</dt>" not in text_of(client_of(vic), "/volunteer/")


def test_the_front_page_counts_only_online_eligible_hosts(
    project_data, anonymous, settings, text_of
):
    # Only the hosts `laptop` and `lab` count. The others are offline, distrusted or not approved.
    page = text_of(anonymous, "/")
    assert "online: 2 computers, 8 cores" in page
    settings.PYMW_INTERFACE = "multicore"
    assert "online: 2 computers" not in text_of(anonymous, "/")


def test_a_users_host_is_listed_until_it_is_merged_into_another(client_of, bob, text_of):
    make_volunteer(bob)
    host = make_host(bob, "nightowl")
    assert "nightowl" in text_of(client_of(bob), "/volunteer/hosts/")
    host.merged_into = make_host(bob, "tower").pk
    host.save()
    assert "nightowl" not in text_of(client_of(bob), "/volunteer/hosts/")


def test_a_platform_is_marked_untested_until_it_has_a_valid_result(
    client_of, ada, bob, vic, text_of
):
    make_app_version("windows_x86_64")
    warning = "only under Wine"
    host = make_host(bob, platform="windows_x86_64", os_name="Microsoft Windows 11")
    page = text_of(client_of(vic), "/volunteer/")
    assert warning in page
    assert UNTESTED in page
    host.valid = 1
    host.save()
    for person, path in ((vic, "/volunteer/"), (ada, "/instructor/volunteers/hosts/")):
        page = text_of(client_of(person), path)
        assert "1 computer with this system has returned confirmed results" in page
        assert warning not in page
        assert UNTESTED not in page


def test_results_of_a_distrusted_host_do_not_mark_a_platform_as_tested(
    client_of, bob, vic, text_of
):
    make_app_version("windows_x86_64")
    make_host(bob, platform="windows_x86_64", valid=3, distrusted="It forged a result.")
    assert "only under Wine" in text_of(client_of(vic), "/volunteer/")


def test_a_key_from_attaching_by_email_is_not_shown_by_default(client_of, bob, text_of):
    device = device_for_email(user=bob)
    page = text_of(client_of(bob), "/volunteer/")
    assert "Attach a computer" in page
    assert device_key(device) not in page
    page = text_of(client_of(bob), f"/volunteer/?device={device.pk}")
    assert device_key(device) in page
    assert "Attach Attached" not in page
