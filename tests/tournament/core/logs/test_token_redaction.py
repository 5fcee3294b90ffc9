"""Personal access tokens reach no log and no error report."""

from __future__ import annotations

import json
import logging
import socket
import sys

import pytest
from django.test import Client

from pacman_engine.client.token_format import new_token
from tests.live_site import free_port, is_listening
from tests.subprocesses import Program
from tests.tournament.core.logs.test_error_reports import operator  # noqa: F401
from tests.tournament.processes.test_manage import MANAGE
from tests.tournament.web.api.clients import API, token_for
from tournament.core.logs.formatters import JsonFormatter, TextFormatter, as_json, dated

REDACTED = "pacman_pat_[redacted]"


def reveals(text, token):
    return token[-30:-10].lower() in text.lower()


@pytest.mark.django_db
def test_a_failed_request_leaves_no_token_in_logs_or_reports(
    operator,  # noqa: F811
    bob,
    monkeypatch,
    caplog,
):
    token = token_for(bob)
    monkeypatch.setattr("tournament.web.api.access.verify_token", int)  # quotes its argument
    client = Client(raise_request_exception=False, headers={"Authorization": f"Bearer {token}"})
    assert client.get(f"{API}/courses/{token}?token={token}").status_code == 500
    assert client.get(f"/{token}/").status_code == 404
    assert client.get(API, headers={"Host": token}).status_code == 400
    logging.getLogger("tournament.example").error(f"Could not use {token}")
    emails, envelopes = operator.received()
    assert (len(caplog.records), len(emails), len(envelopes)) == (4, 2, 2)
    assert not reveals("".join(emails + envelopes), token)
    for record in caplog.records:
        text, as_object = TextFormatter().format(record), JsonFormatter().format(record)
        assert REDACTED in text
        assert REDACTED in json.loads(as_object)["message"]
        assert not reveals(text + as_object, token)


def test_the_printed_output_of_a_process_contains_no_token():
    line = f"Using {new_token('https://contest.example')}"
    assert dated(line).endswith(f"Using {REDACTED}")
    assert json.loads(as_json("web", line))["message"] == f"Using {REDACTED}"


@pytest.mark.stack
def test_gunicorn_logs_no_token(tmp_path):
    token = new_token("https://contest.example")
    port = free_port()
    environment = {
        "VAR_DIR": str(tmp_path),
        "DJANGO_SETTINGS_MODULE": "tournament.settings",
        "DATABASE_URL": "",
        "GUNICORN_CMD_ARGS": "--access-logfile -",
    }
    mistakes = {
        "Invalid HTTP request line": f"GET {token}",
        "Invalid HTTP Header": f"GET /api/v1/me HTTP/1.1\r\nAuthorization Bearer {token}",
        '"GET /api/v1/': f"GET /api/v1/{token}?token={token} HTTP/1.1\r\nHost: localhost",
    }
    with Program([sys.executable, str(MANAGE), "web", "--port", str(port)], environment) as web:
        web.await_true(lambda: is_listening(port))
        for logged, request in mistakes.items():
            with socket.create_connection(("127.0.0.1", port)) as client:
                client.sendall(f"{request}\r\n\r\n".encode())
                web.await_line(f"{logged}.*redacted")
    assert not reveals("".join(web.lines), token)
