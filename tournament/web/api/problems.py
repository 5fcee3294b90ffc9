"""The API's error format: problem details, as defined in RFC 9457."""

from __future__ import annotations

from collections.abc import Mapping
from http import HTTPStatus

from django.http import JsonResponse
from django.http.response import HttpResponseBase

CONTENT_TYPE = "application/problem+json"
_GENERIC = {
    400: ("bad-request", "The request could not be read."),
    404: ("not-found", "There is no such URL. See /api/v1/docs for the API reference."),
    405: ("method-not-allowed", "This URL does not accept this HTTP method."),
    413: ("too-large", "The request is too large."),
    503: ("unavailable", "The site is busy. Try again in a moment."),
}
_SERVER_ERROR = ("server-error", "The server could not handle the request. Try again later.")


class Problem(Exception):
    """An error response. Raise it in an endpoint.

    `code` is a stable name for programs, and `detail` is a message for people. `members` become
    further members of the JSON object, and must be declared in `schemas.ProblemDetails`.
    """

    def __init__(
        self,
        status: int,
        code: str,
        detail: str,
        headers: Mapping[str, str] | None = None,
        **members: object,
    ) -> None:
        super().__init__(detail)
        self.status, self.code, self.detail = status, code, detail
        self.headers, self.members = dict(headers or {}), members

    def response(self) -> JsonResponse:
        body = {
            "type": "about:blank",
            "title": HTTPStatus(self.status).phrase,
            "status": self.status,
            "code": self.code,
            "detail": self.detail,
            **self.members,
        }
        return JsonResponse(
            body, status=self.status, content_type=CONTENT_TYPE, headers=self.headers
        )


def generic_problem(status: int, headers: Mapping[str, str] | None = None) -> Problem:
    """Return the problem for an error about which only the HTTP status is known."""
    code, detail = _GENERIC.get(status, _SERVER_ERROR if status >= 500 else _GENERIC[400])
    return Problem(status, code, detail, headers)


def as_problem(response: HttpResponseBase) -> JsonResponse:
    """Convert an error response from Django or a shared helper to the API's format."""
    headers = {name: response[name] for name in ("Allow", "Retry-After") if name in response}
    problem = generic_problem(response.status_code, headers).response()
    vars(problem)["_has_been_logged"] = getattr(response, "_has_been_logged", False)
    return problem


def confirmation_required(consequence: str) -> Problem:
    """Return a 409 Problem that states `consequence` and asks the client to send `confirm`."""
    detail = f'{consequence} Nothing was changed. To proceed, send "confirm": true.'
    return Problem(409, "confirmation-required", detail)
