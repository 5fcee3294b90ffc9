"""Fixtures for the email tests: a local SMTP server and an instructor's client."""

from __future__ import annotations

import pytest

from tests.tournament.core.mail.smtp_server import configure_site, running


@pytest.fixture
def server(settings, monkeypatch):
    with running() as server:
        configure_site(server, settings, monkeypatch)
        yield server


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)
