"""Calls to one site's API. This module decides where a token may be sent."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import quote, unquote, urlencode, urlsplit

from pacman_engine import ENGINE_VERSION
from pacman_engine.client import token_format, transport
from pacman_engine.client.errors import ClientError
from pacman_engine.client.responses import document_of, error_of, incompatible
from pacman_engine.client.shell import command
from pacman_engine.client.site_urls import is_same_site, is_secure, parse_url
from pacman_engine.client.transport import OnProgress, Response

API_ROOT = "/api/v1"
USER_AGENT = f"pacman-engine/{ENGINE_VERSION}"
_CREATE_PAGE = "/accounts/tokens/?scopes=submit"
MAX_JSON_BYTES = 20_000_000
MAX_DOWNLOAD_BYTES = 500_000_000
MAX_PAGE_SIZE = 200
_MAX_PAGES = 1_000


class Connection:
    """The API of the site at `site_url`. Without a token, requests are anonymous.

    A path is relative to `/api/v1`, such as `/me`. Every method raises ClientError.
    """

    def __init__(
        self, site_url: str, token: str | None = None, *, timeout: float | None = None
    ) -> None:
        self.site_url = parse_url(site_url).origin
        self.timeout = timeout or transport.TIMEOUT
        if token:
            _check_destination(token, self.site_url)
        self.token = token

    def get(self, path: str, **query: object) -> Any:
        """Return the JSON object at `path`. Query parameters that are None are left out."""
        return document_of(self.request("GET", _with_query(path, query)), self.site_url)

    def items(self, path: str, *, at_most: int | None = None, **query: object) -> list[Any]:
        """Return the items on all pages of a list, or only the first `at_most` items."""
        query.setdefault("limit", min(at_most or MAX_PAGE_SIZE, MAX_PAGE_SIZE))
        found: list[Any] = []
        for page in self.pages(path, **query):
            found += page["items"]
            if at_most is not None and len(found) >= at_most:
                break
        return found[:at_most]

    def pages(self, path: str, **query: object) -> Iterator[Any]:
        link = _with_query(path, query)
        for _ in range(_MAX_PAGES):
            page = self.get(link)
            yield page
            link = page["next"]
            if not link or not page["items"]:
                return
        raise incompatible("a list does not end")

    def download(
        self,
        path_or_url: str,
        *,
        max_bytes: int = MAX_DOWNLOAD_BYTES,
        progress: OnProgress | None = None,
    ) -> bytes:
        """Return the content at an API path, or at an absolute URL on this site.

        `progress` receives the number of bytes that have arrived.
        """
        return self.request("GET", path_or_url, max_bytes=max_bytes, progress=progress).body

    def request(
        self,
        method: str,
        path_or_url: str,
        body: bytes | None = None,
        headers: Mapping[str, str] | None = None,
        *,
        max_bytes: int = MAX_JSON_BYTES,
        progress: OnProgress | None = None,
    ) -> Response:
        """Send one request, and return its response if the status is 2xx."""
        target = self._target(path_or_url)
        sent = {"User-Agent": USER_AGENT, **(headers or {})}
        if target.startswith(f"{API_ROOT}/") and ".." not in unquote(target.partition("?")[0]):
            sent["Accept"] = "application/json, */*"
            if self.token:
                sent["Authorization"] = f"Bearer {self.token}"
        url = self.site_url + target
        response = transport.send(
            method,
            url,
            sent,
            body,
            max_bytes=max_bytes,
            timeout=self.timeout,
            progress=progress,
        )
        if not 200 <= response.status < 300:
            raise error_of(response, url, self.site_url)
        return response

    def _target(self, path_or_url: str) -> str:
        """Return the path and query to request from this site. Reject a URL on another site."""
        if path_or_url.startswith("/"):
            target = API_ROOT + path_or_url.removeprefix(API_ROOT)
        elif "://" in path_or_url and is_same_site(path_or_url, self.site_url):
            url = urlsplit(path_or_url)
            target = (url.path or "/") + (f"?{url.query}" if url.query else "")
        else:
            raise ClientError(
                f"{path_or_url[:200]} is not on {self.site_url}, so it was not requested. If the "
                f"site has moved, run `{command()} login` with its new URL.",
                "other-site",
            )
        return quote(target, safe="/?&=%+:,", errors="replace")


def _with_query(path: str, query: Mapping[str, object]) -> str:
    given = {name: value for name, value in query.items() if value is not None}
    return f"{path}?{urlencode(given, errors='replace')}" if given else path


def require_secure(site_url: str) -> None:
    """Raise ClientError if others on the network could read a token that is sent to the site."""
    if not is_secure(site_url):
        raise ClientError(
            f"{site_url} does not use HTTPS, so a token cannot be sent to it safely. Use the "
            "site's https:// URL. If it has none, use your browser, and ask your instructor to "
            "set up HTTPS.",
            "insecure-site",
        )


def _check_destination(token: str, site_url: str) -> None:
    require_secure(site_url)
    if not token_format.is_well_formed(token):
        problem = (
            "The token is incomplete or has a typo."
            if token.startswith(token_format.PREFIX)
            else f"That is not a token. Tokens start with {token_format.PREFIX}."
        )
        raise ClientError(
            f"{problem} Copy the whole token again, or create one at {site_url}{_CREATE_PAGE}",
            "token-malformed",
        )
    if not token_format.was_issued_by(token, site_url):
        raise ClientError(
            f"The token was not issued by {site_url}, so it was not sent. Use the URL of the site "
            f"on which you created it, or create a token at {site_url}{_CREATE_PAGE}",
            "token-for-other-site",
        )
