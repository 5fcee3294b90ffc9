"""One fact, one setting: pages, mails and BOINC name the address at which the site listens."""

from __future__ import annotations

import json
import os
from io import StringIO
from pathlib import Path
from typing import Any

import pytest
from django.core.management import call_command

from tests.live_site import free_port
from tests.tournament.core.test_env import load_settings
from tournament.core import bind
from tournament.processes.doctor import proxy
from tournament.processes.supervisor import Supervisor

NAMED = "[s.SITE_URL, s.CSRF_TRUSTED_ORIGINS, s.ALLOWED_HOSTS[-1]]"


@pytest.mark.parametrize(
    ("host", "named"),
    [
        ("127.0.0.1", "http://127.0.0.1:8001"),
        ("0.0.0.0", "http://127.0.0.1:8001"),  # every address of the machine
        ("::", "http://[::1]:8001"),
        ("192.0.2.10", "http://192.0.2.10:8001"),
        ("2001:db8::10", "http://[2001:db8::10]:8001"),
    ],
)
def test_a_site_is_found_where_it_listens(host: str, named: str):
    assert bind.address(host, 8001) == named


@pytest.mark.parametrize(
    ("values", "named", "name"),
    [
        ({"WEB_PORT": "8001"}, "http://127.0.0.1:8001", "127.0.0.1"),
        ({"WEB_PORT": "8001", "SITE_URL": ""}, "http://127.0.0.1:8001", "127.0.0.1"),
        ({"WEB_HOST": "2001:db8::10"}, "http://[2001:db8::10]:8000", "[2001:db8::10]"),
        ({"WEB_PORT": "8001", "SITE_URL": "https://a.example"}, "https://a.example", "a.example"),
    ],
)
def test_the_address_of_the_site_follows_where_it_listens_unless_it_is_given(
    tmp_path: Path, values: dict[str, str], named: str, name: str
):
    assert json.loads(load_settings(tmp_path, NAMED, **values).stdout) == [named, [named], name]


@pytest.mark.django_db
@pytest.mark.parametrize("command", ["web", "up"])
def test_what_a_command_starts_names_the_port_that_it_was_given(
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


def test_the_doctor_says_when_pages_name_an_address_that_is_not_the_site(settings: Any):
    settings.SITE_URL = f"http://127.0.0.1:{free_port()}"
    settings.WEB_PORT = free_port()
    [finding] = proxy.findings()
    assert "Unset SITE_URL" in finding.hint
    settings.SITE_URL = bind.address(settings.WEB_HOST, settings.WEB_PORT)
    assert proxy.findings() == []
    settings.WEB_HOST = "0.0.0.0"
    [finding] = proxy.findings()
    assert "Set SITE_URL" in finding.hint
