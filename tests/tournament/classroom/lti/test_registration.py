"""Tests for registering a platform, and for a site that has none."""

import io
import re
import stat
from datetime import timedelta
from urllib.parse import urlencode

import pytest
from django.core.management import CommandError, call_command
from django.utils import timezone

from tests.tournament.classroom.lti.fake_moodle import Moodle
from tests.tournament.classroom.lti.fake_platform import CLIENT_ID, TOOL
from tests.tournament.classroom.lti.steps import SYNC, in_canvas, launch, path_of, signed_in, submit
from tournament.classroom.lti import errors, keys, platforms
from tournament.classroom.lti.models import Connection, Platform
from tournament.classroom.lti.remote.services import key_set
from tournament.domain.courses.models import Enrolment
from tournament.processes.backup import keys as backup_keys


def lti(*arguments):
    call_command("lti", *arguments, stdout=(output := io.StringIO()))
    return output.getvalue()


def link_for(*urls):
    return lti("link", *urls).split()[0]


def register(client, link, moodle, **changes):
    return client.get(f"{link}&{urlencode(moodle.registration_query() | changes)}")


def test_a_link_registers_one_platform_once(unregistered, client, caplog):
    link = link_for(unregistered.url + "/my/")
    assert "must paste it there" in client.get(link).text
    page = register(client, link, unregistered)
    assert page.status_code == 200
    assert "X-Frame-Options" not in page
    assert str(Platform.objects.get()) == "Moodle"
    assert {"name", "email"} <= set(unregistered.tool[TOOL]["claims"])
    assert client.get(unregistered.tool["jwks_uri"]).json()["keys"][0].keys().isdisjoint("dpq")
    assert "instructor to open it" in launch(unregistered, unregistered.anna).text
    requests = len(unregistered.requests)
    assert "already been used" in register(client, link, unregistered).text
    assert len(unregistered.requests) == requests
    assert link.partition("=")[2] not in caplog.text


@in_canvas
def test_canvas_needs_its_deployment_id_and_hides_the_link(unregistered, client):
    canvas = unregistered
    page = register(client, link_for(*canvas.addresses), canvas)
    assert "deployment ID" in page.text
    assert not canvas.is_in_every_course_menu
    assert "deployment ID, 7, is not registered" in launch(canvas, canvas.tess).text
    lti("add", "--issuer", canvas.issuer, "--client-id", CLIENT_ID, "--deployment-id", "7")
    assert (str(Platform.objects.get()), Platform.objects.get().token_audience) == ("Canvas", "")
    assert path_of(launch(canvas, canvas.tess)) == "/accounts/sign-in/"


def test_the_announced_audience_is_used_for_tokens(unregistered, client, ada, client_of):
    unregistered.audience = "https://login.uni.example/token"
    register(client, link_for(unregistered.url), unregistered)
    unregistered.get_registration().set_tool_key_set(key_set()).set_tool_key_set_url(None)
    page = submit(launch(unregistered, unregistered.tess, client_of(ada)))
    assert len(page.context["plan"].new) == 2


def test_a_renamed_moodle_is_still_treated_as_moodle(staff, moodle):
    lti("add", "--issuer", moodle.url, "--client-id", CLIENT_ID, "--name", "Lernraum")
    assert "Lernraum lists non-editing teachers" in staff.get(SYNC).text


def test_a_link_expires_and_cannot_be_made_up(unregistered, client, time_machine):
    link = link_for(unregistered.url)
    assert register(client, link + "x", unregistered).status_code == 403
    time_machine.move_to(timezone.now() + platforms.LINK_LIFETIME + timedelta(minutes=1))
    assert register(client, link, unregistered).status_code == 403
    assert unregistered.requests == []


def test_a_link_works_only_for_the_addresses_that_the_operator_named(unregistered, client):
    link = link_for(unregistered.url)
    with Moodle() as other:
        assert other.url in register(client, link, other).text
        endpoints = unregistered.endpoints
        unregistered.endpoints = other.endpoints
        assert other.url in register(client, link, unregistered).text
        assert (other.requests, unregistered.tool) == ([], {})
        unregistered.endpoints = endpoints
    unregistered.issuer = "https://moodle.uni.example"
    assert "issuer does not match" in register(client, link, unregistered).text
    unregistered.issuer = unregistered.url
    assert "error 401" in register(client, link, unregistered, registration_token="old").text
    assert not Platform.objects.exists()
    assert register(client, link, unregistered).status_code == 200


def test_a_link_never_overwrites_a_registration(moodle, client):
    Platform.objects.update(deployment_ids=["1"])
    assert register(client, link_for(moodle.url), moodle).status_code == 403
    assert Platform.objects.get().deployment_ids == ["1"]


def test_a_platform_is_entered_by_hand_extended_and_removed(unregistered, course, settings):
    key = ("--issuer", f" {unregistered.url} ", "--client-id", CLIENT_ID)
    with pytest.raises(CommandError, match="--auth-url"):
        lti("add", *key)
    urls = [f"--{name.replace('_', '-')}={url}" for name, url in unregistered.endpoints().items()]
    lti("add", *key, *urls, "--deployment-id", "1")
    assert "deployment ID, 7, is not registered" in launch(unregistered, unregistered.tess).text
    lti("add", *key, "--deployment-id", "7", "--url", "https://AI.uni.example:443/x")
    assert path_of(launch(unregistered, unregistered.tess)) == "/accounts/sign-in/"
    listing = lti()
    assert re.search(r"1, 7\n.*https://ai\.uni\.example\n", listing)
    assert "PUBLIC KEY" in listing
    assert "PRIVATE" not in listing
    settings.HTTPS = True
    for url in ("http://moodle.uni.example", "ftp://uni.example", "https://a@uni.example"):
        with pytest.raises(CommandError, match="https://"):
            lti("link", url)


def test_removing_a_platform_disconnects_courses_but_keeps_accounts(connect, moodle):
    platform = connect().platform
    anna = signed_in(launch(moodle, moodle.anna))
    assert "1 course" in lti("remove", str(platform.pk))
    assert not Connection.objects.filter(is_removed=False).exists()
    assert "No platform" in lti()
    assert not (Enrolment.objects.exclude(lti_id="").exists())
    platforms.save(issuer=moodle.url, client_id=CLIENT_ID, deployment_ids="7", **moodle.endpoints())
    connect()
    assert signed_in(launch(moodle, moodle.anna)) == anna


def test_a_site_without_a_platform_shows_nothing_of_it(ada, client_of, client):
    staff = client_of(ada)
    for name in ("login", "launch", "finish", "keys", "register", "account", "connect"):
        assert staff.get(f"/lti/{name}/").status_code == 404
    assert (
        staff.get(SYNC).status_code == staff.get("/instructor/gradebook/send/").status_code == 404
    )
    for page in (client.get("/accounts/sign-in/"), staff.get("/instructor/course/")):
        assert not re.search("Moodle|learning.platform", page.text)
    assert not keys.key_path().exists()


def test_without_the_extra_the_messages_name_it(staff, moodle, monkeypatch):
    monkeypatch.setattr(errors, "find_spec", lambda name: None)
    assert "[lti]" in launch(moodle, moodle.anna).text
    assert "[lti]" in staff.get(SYNC, follow=True).text
    with pytest.raises(CommandError, match=r"\[lti\]"):
        lti()


def test_the_key_is_private_and_comes_back_from_a_backup(db, settings):
    public = keys.public_key()
    assert stat.S_IMODE(keys.key_path().stat().st_mode) == 0o600
    found, _ = backup_keys.collect(with_signing_key=False)
    keys.key_path().unlink()
    assert keys.public_key() != public
    backup_keys.install(found, backup_keys.fingerprint(settings.SECRET_KEY), ".before")
    assert keys.public_key() == public
