"""Tests for a BOINC client's requests before attaching: master page, config and account look-up."""

from __future__ import annotations

import re

import pytest

from pymw_bridge.boinc.protocol.account_rpc import passwd_hash
from tests.pymw_bridge.boinc.protocol.master_page import find_schedulers
from tests.tournament.volunteers.boinc_client import BoincClient, publish_app, submit_workunits
from tournament.volunteers.account_keys import email_password
from tournament.volunteers.models import Device
from tournament.volunteers.services.people import reset_password, volunteer_of
from tournament.web.boinc import attach

pytestmark = pytest.mark.django_db
LOOKUP = "/boinc/lookup_account.php"


@pytest.fixture(autouse=True)
def _address(settings):
    settings.SITE_URL = "https://contest.example"


def look_up(client, email, password, at=LOOKUP):
    given = {"email_addr": email, "passwd_hash": passwd_hash(password, email)}
    answer = client.get(at, given)
    assert answer.status_code == 200
    return answer.content.decode()


def element(answer, name):
    """Return the text of the XML element `name`, or "" if there is no such element."""
    found = re.search(f"<{name}>([^<]*)</{name}>", answer)
    return found[1] if found else ""


def key_of(answer):
    return element(answer, "authenticator") if "<account_out>" in answer else ""


def error_of(answer):
    return element(answer, "error_num")


def test_the_master_page_names_the_scheduler_in_both_formats(client):
    page = client.get("/boinc/").content.decode()
    assert find_schedulers(page) == ["https://contest.example/boinc/scheduler"]
    lines = [line for line in page.splitlines() if "boinc/scheduler" in line]
    assert len(lines) == 2
    assert all(len(line) < 200 for line in lines)
    assert lines[1].startswith("<link rel=")


def test_the_master_page_supports_head_requests(client):
    answer = client.head("/boinc/")
    assert (answer.status_code, answer.content) == (200, b"")


def test_the_master_page_links_to_the_volunteer_page(client):
    assert "https://contest.example/volunteer/" in client.get("/boinc/").content.decode()


def test_the_project_config_lists_the_supported_platforms(client):
    publish_app()
    answer = client.get("/boinc/get_project_config.php")
    page = answer.content.decode()
    assert element(page, "master_url") == "https://contest.example/boinc/"
    assert b"<platform_name>x86_64-pc-linux-gnu</platform_name>" in answer.content
    assert b"<client_account_creation_disabled/>" in answer.content


def test_the_site_root_also_works_as_the_project_url(client, bob):
    assert find_schedulers(client.get("/").text) == ["https://contest.example/boinc/scheduler"]
    project = client.get("/get_project_config.php").text
    assert element(project, "master_url") == "https://contest.example/"
    password = email_password(volunteer_of(user=bob))
    assert key_of(look_up(client, bob.email, password, at="/lookup_account.php"))


def test_clients_cannot_create_accounts(client):
    answer = client.get("/boinc/create_account.php", {"email_addr": "a@b.example"})
    assert error_of(answer.content.decode()) == "-208"


def test_email_and_boinc_password_give_a_working_key(client, bob):
    publish_app()
    submit_workunits()
    volunteer = volunteer_of(user=bob)
    volunteer.admitted = True
    volunteer.save()
    key = key_of(look_up(client, bob.email, email_password(volunteer)))
    assert BoincClient(key).ask().results


def test_repeated_lookups_return_the_same_key(client, bob):
    password = email_password(volunteer_of(user=bob))
    keys = {key_of(look_up(client, bob.email.upper(), password)) for _ in range(3)}
    assert len(keys) == 1
    assert Device.objects.filter(user=bob).count() == 1


def test_the_site_password_is_not_accepted(client, bob):
    volunteer_of(user=bob)
    assert error_of(look_up(client, bob.email, "correct horse battery")) == "-206"


def test_a_new_password_invalidates_the_old_one(client, bob):
    old = email_password(volunteer_of(user=bob))
    reset_password(user=bob)
    assert error_of(look_up(client, bob.email, old)) == "-206"
    assert key_of(look_up(client, bob.email, email_password(volunteer_of(user=bob))))


def test_an_inactive_user_gets_no_key(client, bob):
    password = email_password(volunteer_of(user=bob))
    bob.is_active = False
    bob.save()
    assert error_of(look_up(client, bob.email, password)) == "-206"


def test_the_reply_does_not_reveal_whether_an_email_is_registered(client, bob):
    volunteer_of(user=bob)
    known = client.get(LOOKUP, {"email_addr": bob.email, "passwd_hash": "0" * 32})
    unknown = client.get(LOOKUP, {"email_addr": "no@uni.example", "passwd_hash": "0" * 32})
    assert known.content == unknown.content
    only_asked = client.get(LOOKUP, {"email_addr": bob.email})
    assert only_asked.content == known.content


def test_known_and_unknown_emails_take_the_same_work(
    client, bob, django_assert_max_num_queries, monkeypatch
):
    volunteer_of(user=bob)
    made = []
    monkeypatch.setattr(
        attach, "email_password", lambda volunteer: made.append(volunteer) or "no-password"
    )
    # Creates the rate-limit counter for this client address.
    client.get(LOOKUP, {"email_addr": "first@uni.example"})
    asked = []
    for email in (bob.email, "no@uni.example"):
        with django_assert_max_num_queries(16) as queries:
            client.get(LOOKUP, {"email_addr": email, "passwd_hash": "0" * 32})
        asked.append(len(queries))
    assert len(made) == 3
    assert asked[0] == asked[1]


def test_guessing_is_throttled_even_for_the_right_password(client, bob):
    password = email_password(volunteer_of(user=bob))
    for _ in range(attach.LOOKUP_PER_EMAIL_AND_IP.tries):
        assert error_of(look_up(client, bob.email, "wrong")) == "-206"
    refused = look_up(client, bob.email, password)
    assert error_of(refused) == "-1"
    assert "Try again in" in element(refused, "error_msg")
    elsewhere = look_up(client.__class__(REMOTE_ADDR="10.0.0.9"), bob.email, password)
    assert key_of(elsewhere)


def test_many_emails_from_one_client_address_are_throttled(client):
    for number in range(attach.LOOKUP_PER_IP.tries):
        look_up(client, f"{number}@uni.example", "wrong")
    assert error_of(look_up(client, "another@uni.example", "wrong")) == "-1"


@pytest.mark.parametrize("text", ["\x00", "é" * 999, "'; DROP", "%", "<b>", "\ud800"])
def test_malformed_parameters_count_as_a_wrong_password(client, text):
    answer = client.get(LOOKUP, {"email_addr": text.encode("utf-8", "replace"), "passwd_hash": "x"})
    assert b"-206" in answer.content


def test_unknown_boinc_urls_get_a_plain_text_404(client):
    answer = client.get("/boinc/am_set_info.php")
    assert answer.status_code == 404
    assert answer.headers["Content-Type"].startswith("text/plain")
