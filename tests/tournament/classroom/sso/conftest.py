"""Fixtures for the single sign-on tests."""

from __future__ import annotations

import pytest

from tournament.core import sso_settings

DEFAULTS = {
    sso_settings.OIDC: {
        "OIDC_ISSUER": "https://login.uni.example",
        "OIDC_CLIENT_ID": "cup",
        "OIDC_CLIENT_SECRET": "secret",
    },
    sso_settings.SAML: {
        "SAML_ENTITY_ID": "https://idp.uni.example",
        "SAML_METADATA_URL": "https://idp.uni.example/metadata",
        "SAML_UID": "subject-id",
    },
}


@pytest.fixture
def configure(monkeypatch):
    """A function `configure(kind, **environment)` that sets environment variables and returns the
    identity provider's settings.
    """

    def configure(kind, **environment):
        for name, value in (DEFAULTS[kind] | environment).items():
            monkeypatch.setenv(name, value)
        return sso_settings.providers()[kind]["APP"]["settings"]

    return configure
