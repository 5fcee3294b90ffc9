"""Tests for token requests, metadata downloads and the `doctor` command's checks, against a fake
identity provider.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.core.cache import cache
from django.utils import timezone

from tests.live_site import free_port
from tests.tournament.classroom.sso.fake_idp import FakeIdentityProvider
from tournament.classroom.sso import idp_metadata, token_endpoint
from tournament.classroom.sso.claims import Claims
from tournament.classroom.sso.services import sign_in
from tournament.core import sso_settings
from tournament.core.sso_settings import BASIC, POST
from tournament.processes.doctor import identity_provider

pytestmark = pytest.mark.django_db


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with FakeIdentityProvider(tmp_path_factory.mktemp("university")) as university:
        yield university


@pytest.fixture
def university(running, monkeypatch):
    for name, value in running.environment.items():
        monkeypatch.setenv(name, value)
    running.attempts.clear()
    return running


def redeem(university, **discovery):
    discovery["token_endpoint"] = f"{university.url}/token"
    grant = {"code": university.challenge("verifier"), "code_verifier": "verifier"}
    return token_endpoint.redeem(
        sso_settings.providers()[sso_settings.OIDC]["APP"], discovery, grant
    )


@pytest.mark.parametrize("supported", [[], [POST, BASIC]])
def test_basic_authentication_is_the_default(university, supported):
    assert redeem(university, token_endpoint_auth_methods_supported=supported)["id_token"]
    assert university.attempts == [BASIC]


def test_authentication_falls_back_to_post_and_remembers_it(university, monkeypatch):
    monkeypatch.setattr(university, "auth_method", POST)
    assert redeem(university)
    assert redeem(university)
    assert university.attempts == [BASIC, POST, POST]


def test_a_provider_that_does_not_decode_credentials_keeps_working(university, monkeypatch):
    monkeypatch.setattr(university, "decode", str)
    assert redeem(university, token_endpoint_auth_methods_supported=[BASIC])


def test_a_configured_method_is_the_only_one_tried(university, monkeypatch):
    monkeypatch.setenv("OIDC_TOKEN_AUTH_METHOD", POST)
    with pytest.raises(token_endpoint.TokenError, match="invalid_client"):
        redeem(university)
    assert university.attempts == [POST]


def test_refreshes_are_rate_limited_and_a_failed_one_keeps_the_metadata(university, monkeypatch):
    idp = sso_settings.providers()[sso_settings.SAML]["APP"]["settings"]["idp"]
    downloads = []
    idp_metadata.load(idp)
    monkeypatch.setattr(idp_metadata, "COOLDOWN_SECONDS", 3600)
    monkeypatch.setattr(university, "at_metadata", lambda _: downloads.append(1) or "maintenance")
    for _ in range(3):
        idp_metadata.refresh(idp)
        idp_metadata.load(idp)
    assert len(downloads) == 1
    cache.clear()
    with pytest.raises(idp_metadata.MetadataError):
        idp_metadata.load(idp)


@pytest.fixture
def doctor(university, settings, monkeypatch):
    def doctor(**environment):
        for name, value in environment.items():
            monkeypatch.setenv(name, value)
        settings.SOCIALACCOUNT_PROVIDERS = sso_settings.providers()
        return [finding.id.partition(".")[2] for finding in identity_provider.findings()]

    monkeypatch.setattr(identity_provider, "EXPIRY_NOTICE", timedelta(days=1))
    return doctor


def test_doctor_finds_nothing_wrong_with_working_providers(doctor):
    assert doctor() == []


def test_doctor_reports_unreachable_providers(doctor):
    nowhere = f"http://127.0.0.1:{free_port()}"
    assert doctor(OIDC_ISSUER=nowhere, SAML_METADATA_URL=nowhere) == ["W050", "W053"]


@pytest.mark.parametrize(
    ("setting", "finding"),
    [("OIDC_CLIENT_SECRET", "W052"), ("SAML_ENTITY_ID", "W053"), ("SAML_KEY", "W055")],
)
def test_doctor_reports_a_wrong_setting(doctor, setting, finding):
    assert doctor(**{setting: "wrong"}) == [finding]


def test_doctor_reports_another_issuer_and_a_key_for_another_certificate(doctor, university):
    found = doctor(OIDC_ISSUER=f"{university.url}/realm", SAML_KEY=university.own[1])
    assert found == ["W051", "W055"]


def test_doctor_reports_a_missing_key_if_requests_must_be_signed(doctor, university, monkeypatch):
    assert doctor(SAML_KEY="", SAML_CERTIFICATE="") == []
    tag = "<IDPSSODescriptor"
    metadata = university.at_metadata({}).replace(tag, f'{tag} WantAuthnRequestsSigned="true"')
    monkeypatch.setattr(university, "at_metadata", lambda _: metadata)
    assert doctor() == ["W054"]


def test_doctor_reports_a_certificate_that_expires_soon(doctor, monkeypatch):
    monkeypatch.setattr(identity_provider, "EXPIRY_NOTICE", timedelta(days=31))
    assert doctor() == ["W056"]


def test_doctor_reports_users_without_an_email_address(doctor, university):
    user = sign_in(Claims(university.url, "s1"))
    user.last_login = timezone.now()
    user.save()
    assert "W057" in doctor()
    sign_in(Claims(university.url, "s1", ["zoe@uni.example"]))
    assert doctor() == []
