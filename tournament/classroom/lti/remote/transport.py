"""The HTTP session for a platform: registered origins only, with limits on time and size."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator
from contextlib import closing, contextmanager, suppress
from typing import Any

import requests
from pylti1p3.exception import LtiException, LtiServiceException
from requests.adapters import HTTPAdapter
from urllib3.exceptions import HTTPError

from tournament import __version__
from tournament.classroom.lti.errors import PlatformError, PlatformUnavailable
from tournament.classroom.lti.messages import read_error
from tournament.classroom.lti.platform_urls import origin_of

TIMEOUT = 20.0
"""Seconds for one request, including its response."""
MAX_BYTES = 20_000_000
_UNAVAILABLE = frozenset({401, 408, 429, 502, 503, 504})


def open_session(name: str, origins: Collection[str], seconds: float) -> requests.Session:
    """Return a session that works for `seconds`. `name` is the platform's name in messages."""
    session, adapter = requests.Session(), _Adapter(name, origins, time.monotonic() + seconds)
    session.headers["User-Agent"] = f"pacman-tournament/{__version__}"
    session.mount("https://", adapter)
    session.mount("http://", adapter)
    return session


@contextmanager
def platform_errors(name: str) -> Iterator[None]:
    """Turn the library's errors into PlatformError. Their text can hold tokens, so drop it."""
    try:
        yield
    except LtiServiceException as error:
        status = error.response.status_code
        if status < 400:
            raise _unreadable(name) from None
        kind = PlatformUnavailable if status in _UNAVAILABLE else PlatformError
        raise kind(f"{name} answered with error {status}{_reason(error)}", status) from None
    except LtiException, requests.RequestException, AssertionError:
        raise _unreadable(name) from None
    except ValueError, LookupError, TypeError, AttributeError, RecursionError:
        raise _unreadable(name) from None  # JSON of another shape


def _reason(error: LtiServiceException) -> str:
    """Return the end of an error message: `: “the platform's reason”`, or "." if it gave none."""
    with suppress(ValueError, RecursionError):
        if reason := read_error(error.response.json()):
            return f": “{reason}”"
    return "."


def _unreadable(name: str) -> PlatformError:
    return PlatformError(f"{name} sent an answer that this site cannot read.")


class _Adapter(HTTPAdapter):
    """Rejects a request or redirect to an origin outside `origins`, and limits time and size."""

    def __init__(self, name: str, origins: Collection[str], deadline: float) -> None:
        super().__init__()
        self._name, self._origins, self._deadline = name, origins, deadline

    def send(self, request: requests.PreparedRequest, *_: Any, **more: Any) -> requests.Response:
        if (origin := origin_of(request.url or "")) not in self._origins:
            raise PlatformError(
                f"{self._name} uses {origin or 'a URL'}, which this site may not contact. If that"
                " address is correct, the site's operator must add it to the registration."
            )
        end = min(self._deadline, time.monotonic() + TIMEOUT)
        try:
            more.update(timeout=_left(end), stream=True)
            response = super().send(request, **more)
            with closing(response):
                vars(response).update(_content=self._read(response, end), _content_consumed=True)
        except requests.exceptions.SSLError:
            message = f"This site cannot verify the certificate of {origin}."
            raise PlatformUnavailable(message) from None
        except OSError, HTTPError:
            raise PlatformUnavailable(f"{self._name} is not responding.") from None
        return response

    def _read(self, response: requests.Response, end: float) -> bytes:
        content = bytearray()
        # `read1` returns what has arrived, so a slow trickle cannot outlast the time limit.
        while chunk := response.raw.read1(65_536, decode_content=True):
            _left(end)
            content += chunk
            if len(content) > MAX_BYTES:
                raise PlatformError(f"{self._name} sent more than {MAX_BYTES // 10**6} MB.")
        return bytes(content)


def _left(end: float) -> float:
    if (seconds := end - time.monotonic()) <= 0:
        raise TimeoutError
    return seconds
