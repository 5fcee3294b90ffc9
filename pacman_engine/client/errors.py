"""The errors of the API client. Each message tells the user what to do."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.match.text import escape_controls


class ClientError(Exception):
    """An error that ends a command with exit code 2.

    `code` is a stable name for programs. The message is safe to print in a terminal.
    """

    status: int | None = None
    """The HTTP status, if the site sent an error response."""
    is_transient = False
    """True if the same request may succeed later."""
    may_have_arrived = False
    """True if the site may have carried out the request despite the error."""
    retry_after: int | None = None
    """The number of seconds that the site asked the client to wait."""

    def __init__(self, message: str, code: str = "error") -> None:
        super().__init__(escape_controls(message))
        self.code = code


class NetworkError(ClientError):
    """The site could not be reached, or its response did not arrive."""

    is_transient = True

    def __init__(self, message: str, code: str, *, may_have_arrived: bool = False) -> None:
        super().__init__(message, code)
        self.may_have_arrived = may_have_arrived


class ApiError(ClientError):
    """An error response. `problem` is the API's error document, or empty for any other body."""

    def __init__(
        self,
        message: str,
        code: str,
        status: int,
        problem: Mapping[str, Any] | None = None,
        retry_after: int | None = None,
    ) -> None:
        super().__init__(message, code)
        self.status = status
        self.problem = problem or {}
        self.retry_after = retry_after
        self.is_transient = status in (408, 429) or status >= 500
        self.may_have_arrived = status >= 500


class Redirected(ClientError):
    """The response was a redirect to `location`, which the client does not follow with a token."""

    def __init__(self, message: str, location: str) -> None:
        super().__init__(message, "redirected")
        self.location = location
