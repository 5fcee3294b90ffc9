"""Conversion of HTTP responses to JSON documents, or to errors that say what to do."""

from __future__ import annotations

import json
from contextlib import suppress
from typing import Any, NoReturn
from urllib.parse import urljoin

from pacman_engine.client.errors import ApiError, ClientError, Redirected
from pacman_engine.client.shell import command
from pacman_engine.client.site_urls import parse_url
from pacman_engine.client.token_format import PATTERN
from pacman_engine.client.transport import Response

_MAX_DETAIL_LENGTH = 2_000


class Document(dict[str, Any]):
    """A JSON object from the site. A missing key raises an error about incompatible versions."""

    def __missing__(self, key: str) -> NoReturn:
        raise incompatible(f"its response has no {key!r}")


def incompatible(reason: str) -> ClientError:
    return ClientError(
        f"The site does not match this version of pacman-engine: {reason}. Install the package "
        "from the site's Get started page.",
        "incompatible-site",
    )


def not_the_api(site: str) -> ClientError:
    return ClientError(
        f"The response from {site} is not from a Pacman tournament site. Check the URL. If your "
        "network has a sign-in page, open it in a browser first.",
        "wrong-site",
    )


def document_of(response: Response, site: str) -> Any:
    """Return the JSON object in a successful response, or None if the status says it has none."""
    if response.status == 204:
        return None
    document = _parse(response.body)
    if document is None:
        raise not_the_api(site)
    return document


def _parse(body: bytes) -> Document | None:
    try:
        document = json.loads(body, object_hook=Document)
    except ValueError, RecursionError:
        return None
    return document if isinstance(document, Document) else None


def error_of(response: Response, url: str, site: str) -> ClientError:
    """Return the error for a response whose status is not 2xx."""
    status = response.status
    if status < 400:
        return _redirected(response, url, site)
    wait = response.headers.get("Retry-After", "").strip()
    retry_after = int(wait) if wait.isascii() and wait.isdigit() and len(wait) < 7 else None
    problem = _parse(response.body) or Document()
    code, detail = problem.get("code"), problem.get("detail")
    if not (isinstance(code, str) and isinstance(detail, str)):
        code, message = _foreign_error(status, site, retry_after)
        return ApiError(message, code, status, None, retry_after)
    message = PATTERN.sub("[token]", detail)[:_MAX_DETAIL_LENGTH]
    if status == 401 or code == "missing-scope":
        login = command("login", site)
        message += f"\nThen run `{login}`, or update PACMAN_TOKEN if you use it."
    return ApiError(message, code, status, problem, retry_after)


def _redirected(response: Response, url: str, site: str) -> ClientError:
    with suppress(ClientError, ValueError):
        location = urljoin(url, response.headers.get("Location", ""))
        target = parse_url(location).origin
        if target != site:
            return Redirected(
                f"{site} redirects to {target}. If the site has moved, run `{command()} login "
                f"{target}`. If that is your network's sign-in page, open it in a browser first.",
                location,
            )
    return not_the_api(site)


def _foreign_error(status: int, site: str, retry_after: int | None) -> tuple[str, str]:
    """Return the code and message for an error from a proxy, an older site or other software."""
    later = f"in {retry_after} s" if retry_after else "in a few minutes"
    if status == 404:
        return "no-api", (
            f"{site} has no Pacman tournament API. Check the URL. If it is correct, the site runs "
            "an older version: use your browser, or ask your instructor to upgrade the site."
        )
    if status == 413:
        return "too-large", (
            "The upload is too large for the site's web server. Remove files that your agents do "
            "not need, or ask your instructor to raise the limit."
        )
    if status == 429:
        return "rate-limited", f"{site} has received too many requests. Try again {later}."
    if status == 408 or (status >= 500 and status != 511):  # 511 is a network's sign-in page
        return "unavailable", f"{site} is unavailable (HTTP {status}). Try again {later}."
    return "wrong-site", f"HTTP {status}: {not_the_api(site)}"
