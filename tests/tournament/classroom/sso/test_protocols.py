"""Tests for OIDC and SAML sign-in on a running site, against a fake identity provider."""

from __future__ import annotations

import html
import re
import secrets

import pytest
import requests
from django.urls import reverse
from lxml import etree
from onelogin.saml2.xml_utils import OneLogin_Saml2_XML

from tests.live_site import Site
from tests.site_fixtures import PASSWORD
from tests.tournament.classroom.sso.fake_idp import FakeIdentityProvider
from tournament.classroom.sso.claims import NO_IDENTIFIER
from tournament.core.sso_settings import MAIL, STABLE_IDENTIFIERS
from tournament.web.sso import views

pytestmark = [pytest.mark.stack, pytest.mark.xdist_group("university")]
both = pytest.mark.parametrize("kind", ["oidc", "saml"])
COUNT_USERS = "SELECT COUNT(*) FROM accounts_user"


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    folder = tmp_path_factory.mktemp("university")
    with FakeIdentityProvider(folder) as university, Site(folder, **university.environment) as site:
        yield university, site


class Visitor(requests.Session):
    def __init__(self, university, site):
        super().__init__()
        self.university, self.site, self.trust_env = university, site, False
        self.name = secrets.token_hex(6)
        self.email = f"{self.name}@uni.example"

    def sign_in(self, kind, **other):
        """Clear the cookies, sign in with OIDC or SAML, and return the final response."""
        self.cookies.clear()
        claims = {"sub": self.name, "email": self.email, "email_verified": True, **other}
        if kind == "saml":
            claims = {STABLE_IDENTIFIERS["subject-id"]: claims["sub"], MAIL: claims["email"]}
        claims["urn:oid:1.3.6.1.4.1.5923.1.1.1.9"] = "faculty@uni.example"
        self.university.person = {name: value for name, value in claims.items() if value}
        page = self.get(f"{self.site.url}/accounts/sign-in/?next=/accounts/")
        page = self.get(self.site.url + re.search(rf'"(/accounts/{kind}/[^"]*)', page.text)[1])
        if kind == "saml":
            self.posted = re.search(r'action="(.*?)".*value="(.*?)"', page.text).groups()
            page = self.post(self.posted[0], {"SAMLResponse": self.posted[1]})
        return page

    def submit(self, page, **fields):
        return self.post(page.url, {"csrfmiddlewaretoken": self.cookies["csrftoken"], **fields})


@pytest.fixture
def zoe(running):
    with Visitor(*running) as visitor:
        yield visitor


def heading(page):
    return re.search("<h1>(.*?)</h1>", page.text)[1]


@both
def test_the_account_is_found_by_identifier_not_by_email(zoe, kind):
    account = heading(zoe.sign_in(kind))
    assert account.startswith("player-")
    # Faculty status grants nothing.
    assert zoe.get(f"{zoe.site.url}/instructor/").status_code == 403
    page = zoe.sign_in(kind, email=f"new.{zoe.email}")
    assert (heading(page), f"new.{zoe.email}" in page.text) == (account, True)
    other = heading(zoe.sign_in(kind, sub=f"other{zoe.name}", email=f"new.{zoe.email}"))
    assert other.startswith("player-")
    assert other != account


def test_an_existing_user_connects_their_account_with_its_password(zoe):
    own = {"username": zoe.name, "password": PASSWORD}
    zoe.submit(zoe.get(f"{zoe.site.url}/accounts/sign-up/"), email=zoe.email, **own)
    connect = reverse("accounts:connect")
    assert f'href="{connect}"' in zoe.sign_in("oidc").text  # The address is only typed.
    page = zoe.get(zoe.site.url + connect)
    assert views.HAS_ACCOUNT in html.unescape(page.text)
    page = zoe.submit(page, **own)
    assert page.url.endswith(connect)
    zoe.submit(page)
    assert heading(zoe.sign_in("oidc")) == zoe.name


@pytest.mark.parametrize("step", ["openid_configuration", "token", "userinfo"])
def test_an_unavailable_provider_shows_an_error_and_creates_no_account(zoe, monkeypatch, step):
    before = zoe.site.value(COUNT_USERS)
    monkeypatch.setattr(zoe.university, "away", [step])
    assert views.PROVIDER_UNAVAILABLE in html.unescape(zoe.sign_in("oidc").text)
    assert zoe.site.value(COUNT_USERS) == before


def test_a_token_for_another_audience_is_rejected(zoe):
    assert zoe.sign_in("oidc", aud="library").status_code == 401


def test_saml_without_the_identifier_does_not_fall_back_on_the_name_id(zoe):
    assert NO_IDENTIFIER in html.unescape(zoe.sign_in("saml", sub="").text)


def test_replayed_or_wrongly_signed_assertions_are_rejected(zoe, monkeypatch):
    assert zoe.sign_in("saml").status_code == 200
    zoe.cookies.clear()
    for again in (zoe.posted[1], "bm9uc2Vuc2U="):
        assert zoe.post(zoe.posted[0], {"SAMLResponse": again}).status_code == 401
    monkeypatch.setattr(zoe.university, "signer", zoe.university.sites)
    assert zoe.sign_in("saml").status_code == 401


def test_the_site_metadata_includes_an_encryption_key(zoe):
    page = zoe.get(f"{zoe.site.url}/accounts/saml/university/metadata/")
    assert f"{zoe.site.url}/accounts/saml/university/acs/" in page.text
    assert 'use="encryption"' in page.text


def test_the_metadata_is_valid_never_expires_and_requests_attributes(zoe):
    xml = zoe.get(f"{zoe.site.url}/accounts/saml/university/metadata/").content
    assert not isinstance(OneLogin_Saml2_XML.validate_xml(xml, "saml-schema-metadata-2.0.xsd"), str)
    root = etree.fromstring(xml)
    assert root.xpath("//@validUntil") == []
    required = root.xpath("//*[local-name()='RequestedAttribute'][@isRequired='true']/@Name")
    assert set(required) == {STABLE_IDENTIFIERS["subject-id"], MAIL}
    assert root.findtext(".//{*}EntityAttributes//{*}AttributeValue") == "subject-id"
