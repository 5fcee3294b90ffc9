"""Tests that the site's URL follows the address it listens on, unless `SITE_URL` is set."""

from __future__ import annotations

import json
import os
import sys
from io import StringIO
from pathlib import Path
from typing import Any

import pytest
from django.core.management import call_command

from tests.live_site import ROOT, free_port, is_listening
from tests.migrated_db import copy_migrated_db
from tests.subprocesses import Program
from tests.tournament.core.test_env import load_settings
from tournament.core import listen_address
from tournament.processes.doctor import proxy
from tournament.processes.supervisor import Supervisor

URL_SETTINGS = "[s.SITE_URL, s.CSRF_TRUSTED_ORIGINS, s.ALLOWED_HOSTS[-1]]"


@pytest.mark.parametrize(
    ("host", "named"),
    [
        ("127.0.0.1", "http://127.0.0.1:8001"),
        ("0.0.0.0", "http://127.0.0.1:8001"),  # all network interfaces
        ("::", "http://[::1]:8001"),
        ("192.0.2.10", "http://192.0.2.10:8001"),
        ("2001:db8::10", "http://[2001:db8::10]:8001"),
    ],
)
def test_the_url_is_derived_from_the_listen_address(host: str, named: str):
    assert listen_address.base_url(host, 8001) == named


@pytest.mark.parametrize(
    ("values", "named", "name"),
    [
        ({"WEB_PORT": "8001"}, "http://127.0.0.1:8001", "127.0.0.1"),
        ({"WEB_PORT": "8001", "SITE_URL": ""}, "http://127.0.0.1:8001", "127.0.0.1"),
        ({"WEB_HOST": "2001:db8::10"}, "http://[2001:db8::10]:8000", "[2001:db8::10]"),
        ({"WEB_PORT": "8001", "SITE_URL": "https://a.example"}, "https://a.example", "a.example"),
    ],
)
def test_site_url_defaults_to_the_listen_address(
    tmp_path: Path, values: dict[str, str], named: str, name: str
):
    assert json.loads(load_settings(tmp_path, URL_SETTINGS, **values).stdout) == [
        named,
        [named],
        name,
    ]


@pytest.mark.django_db
@pytest.mark.parametrize("command", ["web", "up"])
def test_the_port_option_reaches_the_site_url_of_child_processes(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, command: str
):
    monkeypatch.setattr(os, "environ", os.environ.copy())
    started: list[dict[str, str]] = []

    def start(*args: Any) -> None:
        started.append({name: os.environ[name] for name in ("WEB_HOST", "WEB_PORT")})

    monkeypatch.setattr(os, "execv", start)
    monkeypatch.setattr(Supervisor, "run", start)
    call_command(command, "--port", "8001", stdout=StringIO(), skip_checks=True)
    site = json.loads(load_settings(tmp_path, "s.SITE_URL", **started[0]).stdout)
    assert site == "http://127.0.0.1:8001"


@pytest.mark.stack
def test_doctor_causes_no_traceback_on_a_healthy_site(tmp_path: Path, settings: Any):
    port = settings.WEB_PORT = free_port()
    settings.SITE_URL = f"http://localhost:{port}"
    copy_migrated_db(var := tmp_path / "var")
    variables = {"VAR_DIR": str(var), "DATABASE_URL": "", "WEB_PORT": str(port)}
    variables |= {"SITE_URL": settings.SITE_URL, "SECRET_KEY": settings.SECRET_KEY}
    with Program(
        [sys.executable, str(ROOT / "manage.py"), "web", "--skip-checks"], variables
    ) as web:
        web.await_true(lambda: is_listening(port))
        proxy.findings()
        assert web.await_line("Method Not Allowed|Traceback")[0] != "Traceback"


def test_doctor_reports_a_site_url_that_does_not_match_the_listen_address(settings: Any):
    settings.SITE_URL = f"http://127.0.0.1:{free_port()}"
    settings.WEB_PORT = free_port()
    [finding] = proxy.findings()
    assert "Unset SITE_URL" in finding.hint
    settings.SITE_URL = listen_address.base_url(settings.WEB_HOST, settings.WEB_PORT)
    assert proxy.findings() == []
    settings.WEB_HOST = "0.0.0.0"
    [finding] = proxy.findings()
    assert "Set SITE_URL" in finding.hint
