"""Tests for the site behind nginx, configured as in docs/installation.md."""

from __future__ import annotations

import os
import re
import ssl
import subprocess
import sys
import uuid
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from http.client import HTTPConnection, HTTPSConnection
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlencode, urlsplit
from urllib.request import HTTPCookieProcessor, HTTPSHandler, Request, build_opener

import pytest

from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pymw_bridge.boinc.protocol.account_rpc import passwd_hash
from tests.live_site import ROOT, free_port, is_listening
from tests.migrated_db import copy_migrated_db, open_first_course
from tests.nginx import Proxy, nginx
from tests.seed_site import PASSWORD
from tests.subprocesses import Program, await_true
from tests.timeouts import LONG_TIMEOUT
from tournament.processes.doctor import proxy as doctor

pytestmark = [pytest.mark.stack, pytest.mark.xdist_group("nginx")]

KEY = "k" * 40
MANAGE = [sys.executable, "-u", str(ROOT / "manage.py")]
BOB = {"username": "bob", "password": PASSWORD}


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("nginx")


@pytest.fixture(scope="module")
def web(folder: Path) -> Iterator[tuple[int, int]]:
    """Run `manage.py web` with an account for bob, and yield its internal port and the
    public port.
    """
    port, public = free_port(), free_port()
    environment = {
        "VAR_DIR": str(folder / "var"),
        "DATABASE_URL": "",
        "SECRET_KEY": KEY,
        "SITE_URL": f"https://localhost:{public}",
        "BEHIND_PROXY": "1",
        "WEB_PORT": str(port),
    }
    settings = {**os.environ, **environment}
    copy_migrated_db(folder / "var")
    open_first_course(folder / "var")
    subprocess.run([sys.executable, "-m", "tests.seed_site", "people"], env=settings, check=True)
    with Program([*MANAGE, "web", "--skip-checks"], environment) as program:
        await_true(lambda: is_listening(port), "the site answers", program.process, log=str)
        yield port, public


@pytest.fixture(scope="module")
def proxy(folder: Path, web: tuple[int, int]) -> Iterator[Proxy]:
    with nginx(folder / "documented", web[0], https_port=web[1]) as running:
        yield running


class Visitor:
    """An HTTPS client with cookies that connects from its own loopback address (127.0.0.0/8)."""

    def __init__(self, proxy: Proxy, address: str, **headers: str) -> None:
        trusting = ssl.create_default_context(cafile=str(proxy.certificate))
        connection = partial(HTTPSConnection, source_address=(address, 0), context=trusting)

        class FromHere(HTTPSHandler):
            def https_open(self, request: Request) -> Any:
                return self.do_open(connection, request)

        self._site = proxy.https
        self._opener = build_opener(FromHere(), HTTPCookieProcessor())
        self._opener.addheaders = [("Origin", proxy.https), *headers.items()]

    def open(self, path: str, data: bytes | None = None, kind: str = "") -> tuple[int, str]:
        """Request `path`, follow redirects, and return the final status code and body text."""
        headers = {"Content-Type": kind} if kind else {}
        try:
            with self._opener.open(Request(self._site + path, data, headers)) as response:
                return response.status, response.read().decode()
        except HTTPError as refused:
            with refused:
                return refused.code, refused.read().decode()

    def send(self, page: str, action: str, fields: dict[str, str], file: bytes = b"") -> Any:
        """Submit a form from `page` to `action`, with the page's hidden fields and an optional
        file.
        """
        hidden = re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', self.open(page)[1])
        fields = {**dict(hidden), **fields}
        if not file:
            return self.open(action, urlencode(fields).encode())
        end = uuid.uuid4().hex
        part = f'--{end}\r\nContent-Disposition: form-data; name="'
        text = "".join(f'{part}{name}"\r\n\r\n{value}\r\n' for name, value in fields.items())
        head = f'{text}{part}file"; filename="team.zip"\r\n\r\n'.encode()
        body = head + file + f"\r\n--{end}--\r\n".encode()
        return self.open(action, body, f"multipart/form-data; boundary={end}")


def test_a_user_can_sign_up_and_upload_more_than_a_megabyte(proxy: Proxy):
    visitor = Visitor(proxy, "127.0.0.2")
    new = {"username": "zoe", "email": "zoe@uni.example", "password": PASSWORD}
    page = "/accounts/sign-up/"
    assert visitor.send(page, page, new)[0] == 200
    assert visitor.send("/my-team/", "/my-team/found/", {"name": "Big Data"})[0] == 200
    team = find_team("baseline")
    files = {**team.files, "weights.txt": b"0.25 " * 300_000}
    upload = TeamArchive(files, team.main).to_zip()
    status, report = visitor.send("/my-team/", "/my-team/upload/", {"consent": "on"}, upload)
    assert status == 200
    assert "Big Data v1" in report


def test_sign_in_throttling_is_per_client_address_and_cannot_be_spoofed(
    proxy: Proxy,
):
    page = "/accounts/sign-in/"
    for number in range(6):
        guesser = Visitor(proxy, "127.0.0.3", **{"X-Forwarded-For": f"192.0.2.{number}"})
        _, response = guesser.send(page, page, {**BOB, "password": "guess"})
    assert "Too many" in response
    status, response = Visitor(proxy, "127.0.0.4").send(page, page, BOB)
    assert status == 200
    assert "Too many" not in response


def test_http_redirects_to_the_public_https_url(proxy: Proxy, web: tuple[int, int]):
    """The redirect also works if the site sends it instead of nginx, and is reached under an
    internal host name.
    """
    for port in (urlsplit(proxy.http).port, web[0]):
        connection = HTTPConnection("127.0.0.1", port)
        connection.request("GET", "/guide/?from=mail")
        response = connection.getresponse()
        response.read()
        connection.close()
        assert response.status == 301
        assert response.headers["Location"] == f"{proxy.https}/guide/?from=mail"


@pytest.mark.parametrize("top", ["/boinc", ""], ids=["below /boinc/", "at the top"])
def test_boinc_clients_get_replies_and_their_passwords_are_not_logged(
    proxy: Proxy, tmp_path: Path, top: str
):
    secret = passwd_hash(PASSWORD, "bob@uni.example")
    query = urlencode({"email_addr": "bob@uni.example", "passwd_hash": secret})
    path = f"{top}/lookup_account.php?{query}"
    client = Visitor(proxy, "127.0.0.5")
    assert "<error_num>-206<" in client.open(path)[1]  # BOINC uses a separate password
    assert "<scheduler_reply>" in client.open("/boinc/scheduler", b"<scheduler_request>")[1]
    assert f"{top}/lookup_account.php" in proxy.logs()
    assert secret not in proxy.logs()
    with nginx(tmp_path / "site-down", free_port()) as alone:
        assert Visitor(alone, "127.0.0.5").open(path)[0] == 502
        assert secret not in alone.logs()


@pytest.fixture
def as_the_site(settings: Any, monkeypatch: pytest.MonkeyPatch) -> Any:
    """Configure this process like the site behind nginx, and return a function that checks a proxy.

    The function returns the hints that the `doctor` command would print.
    """
    settings.SECRET_KEY = KEY
    settings.HTTPS = True
    settings.SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
    settings.PYMW_INTERFACE = "fallback"
    monkeypatch.setattr(doctor, "REQUEST_TIMEOUT", LONG_TIMEOUT)
    monkeypatch.setattr(doctor, "REJECTION_TIMEOUT", LONG_TIMEOUT)

    def ask(proxy: Proxy) -> list[str]:
        settings.SITE_URL = proxy.https
        monkeypatch.setenv("SSL_CERT_FILE", str(proxy.certificate))
        return [finding.hint for finding in doctor.findings()]

    return ask


def test_doctor_accepts_the_documented_proxy(proxy: Proxy, as_the_site: Any):
    assert as_the_site(proxy) == []


@pytest.mark.parametrize(
    ("line", "hints"),
    [
        ("client_max_body_size", ["client_max_body_size 48m;", "client_max_body_size 20m;"]),
        ("proxy_set_header X-Forwarded-For", ["proxy_set_header X-Forwarded-For $remote_addr;"]),
        ("proxy_set_header X-Forwarded-Proto", ["proxy_set_header X-Forwarded-Proto $scheme;"]),
        ("proxy_set_header Host", ["proxy_set_header Host $host;"]),
    ],
    ids=["size", "address", "scheme", "host"],
)
def test_doctor_names_the_missing_nginx_line(
    web: tuple[int, int], tmp_path: Path, as_the_site: Any, line: str, hints: list[str]
):
    with nginx(tmp_path / "forgetful", web[0], without=line) as forgetful:
        assert as_the_site(forgetful) == [f"For nginx, add: {hint}" for hint in hints]


def test_doctor_reports_an_untrusted_certificate(
    proxy: Proxy, as_the_site: Any, monkeypatch: pytest.MonkeyPatch
):
    as_the_site(proxy)
    monkeypatch.setenv("SSL_CERT_FILE", os.devnull)
    [finding] = doctor.findings()
    assert finding.id == "tournament.W022"


@pytest.mark.parametrize(
    ("behind_proxy", "address", "port", "hint"),
    [
        (False, "127.0.0.1", "4000", ["Set BEHIND_PROXY=1."]),
        (False, "127.0.0.1", "5000", []),  # a direct connection, without a proxy
        (False, "192.0.2.1", "4000", []),  # a router has changed the source port
        (True, "127.0.0.1", "4000", []),
    ],
)
def test_an_undeclared_proxy_is_detected(
    settings: Any, behind_proxy: bool, address: str, port: str, hint: list[str]
):
    settings.SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https") if behind_proxy else None
    seen = {"address": address, "port": port, "forwarded": True}
    assert [found.hint for found in doctor._check_client_ip(seen, "5000")] == hint


def test_a_port_that_bypasses_the_proxy_is_detected(proxy: Proxy, as_the_site: Any, settings: Any):
    settings.WEB_HOST = "0.0.0.0"
    [hint] = as_the_site(proxy)
    assert "only the proxy can reach WEB_PORT" in hint


@pytest.mark.parametrize("is_direct", [False, True])
def test_a_chunked_form_is_read(proxy: Proxy, web: tuple[int, int], is_direct: bool):
    trusting = ssl.create_default_context(cafile=str(proxy.certificate))
    link = (
        HTTPConnection("127.0.0.1", web[0])
        if is_direct
        else HTTPSConnection("localhost", web[1], context=trusting)
    )
    token = "t" * 32
    headers = {
        "Content-Type": "application/x-www-form-urlencoded",
        "Cookie": f"csrftoken={token}",
        "Origin": proxy.https,
        "X-Forwarded-Proto": "https",
    }
    body = urlencode({**BOB, "csrfmiddlewaretoken": token}).encode()
    with closing(link):
        link.request("POST", "/accounts/sign-in/", iter([body[:9], body[9:]]), headers)
        with link.getresponse() as response:
            assert response.status == 302
