"""Tests for the email settings and their `doctor` checks, with a real SMTP server on loopback."""

from __future__ import annotations

import json
import socket
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from ssl import Purpose, SSLContext, create_default_context
from typing import Any

import pytest
from aiosmtpd.smtp import AuthResult, LoginPassword
from django.test import Client

from tests.certificate import certificate
from tests.tournament.core.mail.smtp_server import (
    MailServer,
    configure_site,
    running,
    use_mail_server,
)
from tests.tournament.core.test_env import load_settings
from tournament.classroom.password_reset import send_password_reset
from tournament.core.background.smtp import mail_options
from tournament.processes.doctor import mail

PASSWORD = "s3cret"
SECURITY = "[s.MAILERS['default']['OPTIONS'][name] for name in ('use_ssl', 'use_tls')]"


@pytest.mark.parametrize(
    ("values", "ssl_and_tls"),
    [
        ({}, [False, True]),
        ({"EMAIL_PORT": "587"}, [False, True]),
        ({"EMAIL_PORT": "465"}, [True, False]),
        ({"EMAIL_PORT": "465", "EMAIL_USE_TLS": "0"}, [True, False]),
        ({"EMAIL_PORT": "25"}, [False, False]),
        ({"EMAIL_PORT": "25", "EMAIL_HOST_USER": "contest"}, [False, True]),
        ({"EMAIL_PORT": "25", "EMAIL_USE_TLS": "1"}, [False, True]),
        ({"EMAIL_PORT": "2465", "EMAIL_USE_SSL": "1"}, [True, False]),
        ({"EMAIL_PORT": "465", "EMAIL_USE_TLS": "1"}, [False, True]),
    ],
)
def test_the_port_selects_the_encryption_unless_it_is_set_explicitly(
    tmp_path: Path, values: dict[str, str], ssl_and_tls: list[bool]
):
    loaded = load_settings(tmp_path, SECURITY, EMAIL_HOST="smtp.uni.example", **values)
    assert json.loads(loaded.stdout) == ssl_and_tls


def check_password(server: Any, session: Any, envelope: Any, mechanism: str, data: Any) -> Any:
    right = isinstance(data, LoginPassword) and data.password == PASSWORD.encode()
    return AuthResult(success=right, handled=False)


@pytest.fixture
def trusted(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> SSLContext:
    """Return a server-side TLS context with a certificate that this process trusts."""
    public, private = certificate(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", str(public))
    context = create_default_context(Purpose.CLIENT_AUTH)
    context.load_cert_chain(public, private)
    return context


@pytest.fixture
def serve(settings: Any, monkeypatch: Any, db: None) -> Iterator[Callable[..., MailServer]]:
    """Yield a function that starts an SMTP server and configures the site to use it."""
    with ExitStack() as servers:

        def start(**options: Any) -> MailServer:
            server = servers.enter_context(running(**options))
            configure_site(server, settings, monkeypatch)
            use_mail_server(settings, username="contest", password=PASSWORD)
            return server

        yield start


AUTH = {"authenticator": check_password, "auth_required": True}


def test_email_is_sent_over_implicit_tls(serve, trusted, settings, bob):
    server = serve(ssl=trusted, auth_require_tls=False, authenticator=check_password)
    use_mail_server(settings, use_ssl=True, use_tls=False)
    assert mail.findings() == []
    send_password_reset(bob)
    assert server.recipients() == [bob.email]


def test_email_is_sent_over_starttls(serve, trusted, settings, bob):
    server = serve(tls_context=trusted, **AUTH)
    use_mail_server(settings, use_ssl=False, use_tls=True)
    assert mail.findings() == []
    send_password_reset(bob)
    assert server.recipients() == [bob.email]


def test_doctor_reports_a_wrong_password_without_showing_it(serve, trusted, settings):
    serve(tls_context=trusted, **AUTH)
    use_mail_server(settings, use_tls=True)
    use_mail_server(settings, password="wrong")
    [finding] = mail.findings()
    assert "127.0.0.1:" in finding.msg
    assert "EMAIL_HOST_PASSWORD" in finding.hint
    assert "wrong" not in finding.msg


def test_a_wrong_password_only_delays_an_email(serve, trusted, settings, bob, clock, finish_work):
    server = serve(tls_context=trusted, **AUTH)
    use_mail_server(settings, use_tls=True, password="wrong")
    send_password_reset(bob)
    assert "535" in bob.password_reset_mails.get().error
    use_mail_server(settings, password=PASSWORD)
    clock.shift(60)
    finish_work()
    assert server.recipients() == [bob.email]


def test_the_doctor_reports_the_reply_to_a_delayed_email(serve, settings, bob):
    serve().replies["RCPT", "*"] = "450 4.7.1 Slow down"
    use_mail_server(settings, username="")
    send_password_reset(bob)
    [finding] = mail.findings()
    assert "450 4.7.1 Slow down" in finding.msg


def test_doctor_reports_encryption_that_the_port_does_not_support(serve, settings):
    serve()
    use_mail_server(settings, use_tls=True)
    assert "EMAIL_USE_TLS=0" in mail.findings()[0].hint
    use_mail_server(settings, use_ssl=True, use_tls=False)
    assert "Unset EMAIL_USE_SSL" in mail.findings()[0].hint


def test_the_password_reset_page_reports_that_email_is_unavailable(settings, bob):
    with socket.create_server(("127.0.0.1", 0)) as closed:
        use_mail_server(settings, port=closed.getsockname()[1])
    use_mail_server(settings, host="127.0.0.1")
    assert "firewall" in mail.findings()[0].hint
    for _ in range(5):  # failed attempts do not count towards the rate limit
        for address in (bob.email, "nobody@uni.example"):
            page = Client().post("/accounts/reset/", {"email": address})
            assert "cannot send email" in page.content.decode()


@pytest.fixture
def refused(settings: Any, monkeypatch: pytest.MonkeyPatch, db: None) -> None:
    """Make every connection to the mail server fail, without looking up its name."""

    def refuse(*arguments: Any) -> None:
        raise ConnectionRefusedError

    monkeypatch.setattr(socket, "create_connection", refuse)


@pytest.mark.parametrize("host", ["localhost", "LocalHost", "127.0.0.1", "::1"])
def test_doctor_names_the_servers_address_only_in_a_container(
    refused, settings, monkeypatch, host: str
):
    use_mail_server(settings, host=host)
    monkeypatch.delenv("IN_CONTAINER", raising=False)
    assert mail.DOCKER_HOST_NAME not in mail.findings()[0].hint
    monkeypatch.setenv("IN_CONTAINER", "1")
    [finding] = mail.findings()
    assert f"EMAIL_HOST={mail.DOCKER_HOST_NAME}" in finding.hint
    assert mail.RELAY_HINT in finding.hint
    assert host == mail_options()["host"]


@pytest.mark.parametrize(
    ("host", "is_the_server"), [(mail.DOCKER_HOST_NAME, True), ("smtp.uni.example", False)]
)
def test_doctor_explains_dockers_bridge_only_for_a_relay_on_the_server(
    refused, settings, monkeypatch, host: str, is_the_server: bool
):
    monkeypatch.setenv("IN_CONTAINER", "1")
    use_mail_server(settings, host=host)
    assert (mail.RELAY_HINT in mail.findings()[0].hint) == is_the_server


def test_doctor_accepts_a_loopback_relay_that_answers_in_a_container(serve, settings, monkeypatch):
    monkeypatch.setenv("IN_CONTAINER", "1")
    serve()
    use_mail_server(settings, username="")
    assert mail.findings() == []
    use_mail_server(settings, use_tls=True)
    assert mail.RELAY_HINT not in mail.findings()[0].hint
