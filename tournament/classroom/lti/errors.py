"""The errors of requests to a learning platform."""

from __future__ import annotations

from importlib.util import find_spec

from tournament.core.errors import Refusal


class PlatformError(Refusal):
    """A request failed. `status` is the platform's HTTP status, if it answered with an error."""

    def __init__(self, message: str, status: int = 0) -> None:
        super().__init__(message)
        self.status = status


class PlatformUnavailable(PlatformError):
    """The platform accepts no requests at the moment. A request may still have taken effect."""


def require_library() -> None:
    if not find_spec("pylti1p3"):
        raise Refusal(
            "LTI requires extra packages. The site's operator must run:"
            " pip install 'pacman-tournament[lti]'"
        )
