"""Whose account opens, whatever protocol told of them; and settings that would mix people up."""

from __future__ import annotations

from dataclasses import replace

import pytest
from django.core.exceptions import ImproperlyConfigured

from tests.tournament.classroom.rosters.importing import imported, place
from tournament.classroom.sso.claims import Claims, of_oidc
from tournament.classroom.sso.services import connect, sign_in
from tournament.core import sso_settings
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User

pytestmark = [pytest.mark.django_db, pytest.mark.database]
ZOE = Claims("https://uni.example", "aB3", ["zoe@uni.example"])


def test_the_key_is_provider_and_identifier_letter_for_letter():
    others = (Claims(ZOE.provider, "ab3"), Claims("https://other.example", ZOE.uid))
    assert len({sign_in(one) for one in (ZOE, ZOE, *others)}) == User.objects.count() == 3


def test_a_changed_address_makes_no_second_account_and_is_taken_over():
    sign_in(ZOE)
    sign_in(replace(ZOE, emails=["zg@uni.example"]))
    assert User.objects.get().email == "zg@uni.example"


def test_a_changed_address_opens_nobody_elses_account(bob):
    assert sign_in(ZOE) == sign_in(replace(ZOE, emails=[bob.email])) != bob
    assert User.objects.get(email=bob.email) == bob


def test_an_address_that_went_to_somebody_else_brings_no_new_password(bob, client, mailoutbox):
    connect(his := replace(ZOE, emails=[bob.email]), bob)
    assert sign_in(replace(his, uid="next")) not in (bob, None)
    client.post("/accounts/reset/", {"email": bob.email})
    assert mailoutbox == []


def test_an_account_of_the_site_opens_only_after_it_was_connected(bob, eve):
    his = replace(ZOE, emails=[bob.email])
    assert sign_in(his) is None
    connect(his, bob)
    assert sign_in(his) == bob
    with pytest.raises(Refusal, match="another account"):
        connect(his, eve)
    User.objects.update(is_active=False)
    with pytest.raises(Refusal, match="deactivated"):
        sign_in(his)


def test_the_roster_knows_people_by_any_of_their_addresses_or_their_login(client_of, ada):
    imported(client_of(ada))
    zoe = sign_in(replace(ZOE, emails=["z@alias.example", "zoe@uni.example"]))
    yan = sign_in(Claims(ZOE.provider, "y", login="yl2"))
    sign_in(Claims(ZOE.provider, "later", ZOE.emails, login="yl2"))
    assert (place("zoe").user, place("yan").user) == (zoe, yan)
    assert place("uma").user.is_placeholder


@pytest.mark.parametrize(
    ("said", "trusted", "believed"),
    [
        ({"email_verified": True}, False, 1),
        ({}, False, 0),
        ({}, True, 1),
        ({"email_verified": False}, True, 0),
    ],
)
def test_an_address_counts_only_if_somebody_vouches_for_it(said, trusted, believed):
    data = {"id_token": {"iss": "i", "sub": "s"}, "userinfo": {"email": "a@x.edu", **said}}
    assert len(of_oidc(data, {"trust_email": trusted, "login": ""}).emails) == believed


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


def test_an_account_without_a_password_is_deleted_by_its_user_name(client_of):
    client = client_of(zoe := sign_in(ZOE))
    assert client.post("/accounts/delete/", {"proof": "zoe"}).status_code == 422
    client.post("/accounts/delete/", {"proof": zoe.username})
    assert sign_in(ZOE) not in (zoe, None)
