"""Tests for mapping single sign-on identities to accounts, and for rejecting unsafe settings."""

from __future__ import annotations

from dataclasses import replace

import pytest
from django.contrib.auth.models import AnonymousUser
from django.contrib.messages.storage.cookie import CookieStorage
from django.core.exceptions import ImproperlyConfigured

from tests.tournament.classroom.rosters.import_helpers import import_roster, roster_entry
from tournament.classroom.sso.claims import Claims, from_oidc
from tournament.classroom.sso.services import connect, sign_in
from tournament.core import sso_settings
from tournament.core.errors import Refusal
from tournament.domain.accounts.addresses import account_with
from tournament.domain.accounts.models import User
from tournament.web.sso.views import complete_sign_in

pytestmark = [pytest.mark.django_db, pytest.mark.database]
ZOE = Claims("https://uni.example", "aB3", ["zoe@uni.example"])


def test_accounts_are_keyed_by_provider_and_case_sensitive_identifier():
    others = (Claims(ZOE.provider, "ab3"), Claims("https://other.example", ZOE.uid))
    assert len({sign_in(one) for one in (ZOE, ZOE, *others)}) == User.objects.count() == 3


def test_staff_land_on_the_dashboard(ada, rf, client):
    connect(ZOE, ada)
    request = rf.get("/")
    request.user, request.session = AnonymousUser(), client.session
    request._messages = CookieStorage(request)
    assert complete_sign_in(request, ZOE, None).url == "/instructor/"


def test_a_changed_email_updates_the_existing_account():
    sign_in(ZOE)
    sign_in(replace(ZOE, emails=["zg@uni.example"]))
    assert User.objects.get().email == "zg@uni.example"


def test_a_changed_email_does_not_open_another_users_account(bob):
    assert sign_in(ZOE) == sign_in(replace(ZOE, emails=[bob.email])) != bob
    assert User.objects.get(email=bob.email) == bob


def test_a_reassigned_email_cannot_be_used_for_a_password_reset(bob, client, mailoutbox):
    connect(his := replace(ZOE, emails=[bob.email]), bob)
    assert sign_in(replace(his, uid="next")) not in (bob, None)
    client.post("/accounts/reset/", {"email": bob.email})
    assert mailoutbox == []


def test_a_local_account_must_be_connected_before_single_sign_on(bob, eve):
    his = replace(ZOE, emails=[bob.email])
    assert sign_in(his) is None
    connect(his, bob)
    assert sign_in(his) == bob
    with pytest.raises(Refusal, match="another account"):
        connect(his, eve)
    User.objects.update(is_active=False)
    with pytest.raises(Refusal, match="deactivated"):
        sign_in(his)


def test_an_account_that_typed_the_address_does_not_block_its_owner(
    make_user, client_of, ada, rf, client
):
    impostor = make_user("impostor", email=ZOE.emails[0], email_is_proved=False)
    import_roster(client_of(ada))
    request = rf.get("/")
    request.user, request.session = AnonymousUser(), client.session
    question = complete_sign_in(request, ZOE, None).url
    request.session.save()
    assert "/accounts/connect/" in client.get(question).text
    client.post(question)
    zoe = sign_in(ZOE)
    assert client.session["_auth_user_id"] == str(zoe.pk)
    assert roster_entry("zoe").user == account_with(ZOE.emails[0]) == zoe != impostor


def test_connecting_proves_only_the_address_that_the_provider_sent(make_user):
    zoe, yan = (make_user(name, email_is_proved=False) for name in ("zoe", "yan"))
    connect(ZOE, zoe)
    connect(Claims(ZOE.provider, "y", ["other@uni.example"]), yan)
    assert (account_with(zoe.email), account_with(yan.email)) == (zoe, None)


def test_roster_entries_are_matched_by_any_email_or_by_login(client_of, ada):
    import_roster(client_of(ada))
    zoe = sign_in(replace(ZOE, emails=["z@alias.example", "zoe@uni.example"]))
    yan = sign_in(Claims(ZOE.provider, "y", login="yl2"))
    sign_in(Claims(ZOE.provider, "later", ZOE.emails, login="yl2"))
    assert (roster_entry("zoe").user, roster_entry("yan").user) == (zoe, yan)
    assert roster_entry("uma").user.is_placeholder


@pytest.mark.parametrize(
    ("said", "trusted", "believed"),
    [
        ({"email_verified": True}, False, 1),
        ({}, False, 0),
        ({}, True, 1),
        ({"email_verified": False}, True, 0),
    ],
)
def test_an_email_is_used_only_if_verified_or_trusted(said, trusted, believed):
    data = {"id_token": {"iss": "i", "sub": "s"}, "userinfo": {"email": "a@x.edu", **said}}
    assert len(from_oidc(data, {"trust_email": trusted, "login": ""}).emails) == believed


@pytest.mark.parametrize(
    ("uid", "vouched"),
    [
        ("", "1"),
        ("NameID", "1"),
        (sso_settings.MAIL, "1"),
        ("eduPersonPrincipalName", "0"),
        ("clientID", "0"),
    ],
)
def test_saml_without_a_stable_identifier_refuses_to_start(monkeypatch, uid, vouched):
    given = {
        "METADATA_URL": "https://uni.example",
        "ENTITY_ID": "uni",
        "UID": uid,
        "UID_IS_STABLE": vouched,
    }
    for name, value in given.items():
        monkeypatch.setenv(f"SAML_{name}", value)
    with pytest.raises(ImproperlyConfigured, match="SAML_UID must"):
        sso_settings.providers()


def test_an_account_without_a_password_confirms_deletion_by_username(client_of):
    client = client_of(zoe := sign_in(ZOE))
    assert client.post("/accounts/delete/", {"proof": "zoe"}).status_code == 422
    client.post("/accounts/delete/", {"proof": zoe.username})
    assert sign_in(ZOE) not in (zoe, None)
