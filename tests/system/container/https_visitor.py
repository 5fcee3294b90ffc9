"""A visitor who reaches a site through its HTTPS proxy, and verifies the certificate."""

from __future__ import annotations

import json
import re
import secrets
import ssl
from http.client import HTTPResponse
from pathlib import Path
from typing import Any
from urllib.request import HTTPCookieProcessor, HTTPSHandler, ProxyHandler, Request, build_opener

from tests.subprocesses import WAIT_TIMEOUT
from tests.system.volunteers.visitor import Visitor, _fail_on_http_error


class HttpsVisitor(Visitor):
    def __init__(self, site: str, certificate: Path) -> None:
        super().__init__(site)
        https = HTTPSHandler(context=ssl.create_default_context(cafile=certificate))
        self._opener = build_opener(ProxyHandler({}), HTTPCookieProcessor(self._cookies), https)
        self._opener.addheaders = [("Origin", site)]
        self._token = ""

    def open(self, path: str, body: bytes | None = None, **headers: str) -> HTTPResponse:
        named = {name.replace("_", "-"): text for name, text in headers.items()}
        request = Request(self._site + path, body, named)
        with _fail_on_http_error():
            return self._opener.open(request, timeout=WAIT_TIMEOUT)

    def upload(self, archive: bytes) -> None:
        """Submit a .zip file with the form on the team's page."""
        token = next(cookie.value for cookie in self._cookies if cookie.name == "csrftoken")
        boundary = secrets.token_hex()
        part = f"--{boundary}\r\nContent-Disposition: form-data; name="
        head = f'{part}"consent"\r\n\r\non\r\n{part}"file"; filename="team.zip"\r\n\r\n'
        body = head.encode() + archive + f"\r\n--{boundary}--\r\n".encode()
        kind = f"multipart/form-data; boundary={boundary}"
        self.open("/my-team/upload/", body, Content_Type=kind, X_CSRFToken=token).close()

    def api(self, path: str, body: dict[str, Any] | None = None) -> Any:
        """Send a request to the REST API as a staff member. With a `body`, it is a POST."""
        if not self._token:
            name = secrets.token_hex(8)
            page = self.post("/accounts/tokens/", name=name, days="7", has_staff_rights="on")
            self._token = max(re.findall(r"pacman_pat_\w+", page), key=len)
        data = None if body is None else json.dumps(body).encode()
        headers = {"Authorization": f"Bearer {self._token}", "Content_Type": "application/json"}
        with self.open(f"/api/v1{path}", data, **headers) as response:
            return json.load(response)
