"""Tests for the site behind Caddy, started as in `compose.yaml` but on loopback only."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager
from http.client import HTTPConnection, HTTPResponse, HTTPSConnection
from pathlib import Path

import pytest

from tests.caddy import Proxy
from tests.live_site import ROOT, free_port, is_listening
from tests.migrated_db import copy_migrated_db
from tests.subprocesses import Program
from tests.system.container import compose
from tests.timeouts import LONG_TIMEOUT
from tournament.processes.doctor import proxy as doctor

pytestmark = pytest.mark.conda

KEY = "k" * 40


class Deployment:
    """The settings and ports of a site and its proxy. `SITE_URL` ends in a slash."""

    def __init__(self, folder: Path, scheme: str = "https") -> None:
        self.folder = folder
        self.proxy, self.web = Proxy(folder), free_port()
        self.url = f"{scheme}://localhost:{self.proxy.https}"
        self.services = compose.services(
            folder,
            f"SITE_URL={self.url}/\nWEB_PORT={self.web}\nDATABASE_PASSWORD=x\n"
            f"COMPOSE_PROFILES=https\nSECRET_KEY={KEY}\n",
        )

    def caddy(self) -> Program:
        return self.proxy.start(self.services["proxy"]["environment"])

    @contextmanager
    def site(self) -> Iterator[None]:
        copy_migrated_db(var := self.folder / "var")
        sqlite = {"VAR_DIR": str(var), "DATABASE_URL": ""}
        command = [sys.executable, str(ROOT / "manage.py"), "web", "--skip-checks"]
        with Program(command, {**self.services["site"]["environment"], **sqlite}) as web:
            web.await_true(lambda: is_listening(self.web))
            yield

    def get(self, path: str, *, secure: bool = True) -> HTTPResponse:
        with closing(
            HTTPSConnection("localhost", self.proxy.https, context=self.proxy.trust())
            if secure
            else HTTPConnection("localhost", self.proxy.http)
        ) as connection:
            connection.request("GET", path)
            response = connection.getresponse()
            response.read()
            return response


def test_the_site_works_behind_the_proxy(tmp_path: Path, settings, monkeypatch: pytest.MonkeyPatch):
    deployment = Deployment(tmp_path)
    with deployment.site(), deployment.caddy() as caddy:
        caddy.await_line("serving initial configuration")
        page = deployment.get("/accounts/sign-in/")
        assert page.status == 200
        assert "Secure" in page.headers["Set-Cookie"]
        redirect = deployment.get("/guide/", secure=False)
        assert redirect.headers["Location"].startswith("https://localhost")

        # doctor checks the scheme, the host name, the client's address and the upload limit.
        settings.SITE_URL, settings.HTTPS, settings.SECRET_KEY = deployment.url, True, KEY
        settings.SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
        monkeypatch.setenv("SSL_CERT_FILE", str(deployment.proxy.certificate))
        monkeypatch.setattr(doctor, "REQUEST_TIMEOUT", LONG_TIMEOUT)
        assert doctor.findings() == []


def test_query_strings_stay_out_of_the_log_while_the_site_is_down(tmp_path: Path):
    deployment = Deployment(tmp_path)
    with deployment.caddy() as caddy:
        caddy.await_line("serving initial configuration")
        assert deployment.get("/lookup_account.php?passwd_hash=confidential").status == 502
        caddy.await_line("/lookup_account.php")
        assert not any("confidential" in line for line in caddy.lines)


def test_the_proxy_refuses_a_plain_http_site(tmp_path: Path):
    with Deployment(tmp_path, "http").caddy() as caddy:
        caddy.await_line("SITE_URL")
        assert caddy.await_end() == 2
