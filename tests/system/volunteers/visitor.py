"""Somebody with a browser: signs in, reads pages, sends forms."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from http.cookiejar import CookieJar
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import HTTPCookieProcessor, ProxyHandler, build_opener

from tests.seed_site import PASSWORD
from tests.subprocesses import LIMIT


class Visitor:
    """A browser without scripts at the site with this address."""

    def __init__(self, site: str) -> None:
        self._site = site
        self._cookies = CookieJar()
        self._opener = build_opener(ProxyHandler({}), HTTPCookieProcessor(self._cookies))

    def sign_up(self, name: str) -> None:
        """Make an account; whoever did is signed in."""
        self.get("/accounts/sign-up/")
        email = f"{name}@uni.example"
        self.post("/accounts/sign-up/", username=name, email=email, password=PASSWORD)

    def sign_in(self, name: str) -> None:
        self.get("/accounts/sign-in/")
        self.post("/accounts/sign-in/", username=name, password=PASSWORD)

    def get(self, path: str) -> str:
        """The page at this address."""
        with self._opener.open(f"{self._site}{path}", timeout=LIMIT) as answer:
            return str(answer.read().decode())

    def post(self, path: str, **fields: str) -> str:
        """Send a form; the page that it leads to. Fails if the form is refused."""
        token = next(cookie.value for cookie in self._cookies if cookie.name == "csrftoken")
        form = urlencode({"csrfmiddlewaretoken": token, **fields}).encode()
        with (
            _told(),
            self._opener.open(f"{self._site}{path}", form, timeout=LIMIT) as answer,
        ):
            return str(answer.read().decode())


@contextmanager
def _told() -> Iterator[None]:
    try:
        yield
    except HTTPError as error:
        with error:
            page = error.read().decode("utf-8", "replace")
        raise AssertionError(f"{error.url}: {error.code}:\n{page[:4000]}") from error
