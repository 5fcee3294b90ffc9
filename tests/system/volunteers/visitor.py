"""A minimal HTTP client that signs in, fetches pages and submits forms on a running test site."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from http.cookiejar import CookieJar
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import HTTPCookieProcessor, ProxyHandler, build_opener

from tests.seed_site import PASSWORD
from tests.subprocesses import WAIT_TIMEOUT


class Visitor:
    """An HTTP client with cookies and no JavaScript, for the site at the given base URL."""

    def __init__(self, site: str) -> None:
        self._site = site
        self._cookies = CookieJar()
        self._opener = build_opener(ProxyHandler({}), HTTPCookieProcessor(self._cookies))

    def sign_up(self, name: str) -> None:
        """Create an account, which also signs the visitor in."""
        self.get("/accounts/sign-up/")
        email = f"{name}@uni.example"
        self.post("/accounts/sign-up/", username=name, email=email, password=PASSWORD)

    def sign_in(self, name: str) -> None:
        self.get("/accounts/sign-in/")
        self.post("/accounts/sign-in/", username=name, password=PASSWORD)

    def get(self, path: str) -> str:
        """Fetch `path` and return the response body."""
        with self._opener.open(f"{self._site}{path}", timeout=WAIT_TIMEOUT) as response:
            return str(response.read().decode())

    def post(self, path: str, **fields: str) -> str:
        """Submit a form and return the resulting page. An HTTP error status fails the test."""
        token = next(cookie.value for cookie in self._cookies if cookie.name == "csrftoken")
        form = urlencode({"csrfmiddlewaretoken": token, **fields}).encode()
        with (
            _fail_on_http_error(),
            self._opener.open(f"{self._site}{path}", form, timeout=WAIT_TIMEOUT) as response,
        ):
            return str(response.read().decode())


@contextmanager
def _fail_on_http_error() -> Iterator[None]:
    try:
        yield
    except HTTPError as error:
        with error:
            page = error.read().decode("utf-8", "replace")
        raise AssertionError(f"{error.url}: {error.code}:\n{page[:4000]}") from error
