"""Conversion of the site's exceptions and form errors to the API's error responses."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from django.core.exceptions import NON_FIELD_ERRORS, PermissionDenied
from django.forms import BaseForm
from django.http import Http404, HttpRequest, HttpResponse
from ninja import NinjaAPI
from ninja.errors import HttpError, ValidationError

from tournament.core.errors import Refusal
from tournament.core.files.store import Missing
from tournament.core.obstacles import Unconfirmed
from tournament.domain.permissions import SignInNeeded
from tournament.web.common.missing_file import Pruned

from .access import forbidden, token_required
from .problems import Problem, confirmation_required, generic_problem


def cleaned_data(form: BaseForm, names: Mapping[str, str] | None = None) -> dict[str, Any]:
    """Return a Django form's cleaned data, or raise a Problem with the form's errors.

    `names` maps the form's field names to the API's, where they differ.
    """
    if form.is_valid():
        return form.cleaned_data
    names = {NON_FIELD_ERRORS: "", **(names or {})}
    raise invalid(
        *(
            (names.get(field, field), str(message))
            for field, messages in form.errors.items()
            for message in messages
        )
    )


def invalid(*errors: tuple[str, str]) -> Problem:
    """Return a 422 error. Each of `errors` is (field name or "", message)."""
    field, message = errors[0]
    listed = [{"field": name, "message": text} for name, text in errors]
    return Problem(422, "invalid", f"{field}: {message}" if field else message, errors=listed)


def _invalid_parameters(request: HttpRequest, error: ValidationError) -> Problem:
    # A location starts with the part of the request. In a body, the argument's name comes next.
    return invalid(
        *(
            (".".join(map(str, one["loc"][2 if one["loc"][0] == "body" else 1 :])), one["msg"])
            for one in error.errors
        )
    )


def _http_error(request: HttpRequest, error: HttpError) -> Problem:
    problem = generic_problem(error.status_code)
    if isinstance(error.__cause__, UnicodeDecodeError):
        problem.detail = (
            "The request body is not UTF-8. Save a roster as “CSV UTF-8”, or send it as `file` "
            "with its `encoding`."
        )
    return problem


def _pruned(request: HttpRequest, error: Pruned) -> Problem:
    detail = f"The replay and logs of this match were removed after {error.days} days."
    return Problem(410, "removed", detail)


_CONVERTERS: dict[type[Exception], Callable[[HttpRequest, Any], Problem]] = {
    Problem: lambda request, error: error,
    ValidationError: _invalid_parameters,
    HttpError: _http_error,
    SignInNeeded: lambda request, error: token_required(),
    PermissionDenied: lambda request, error: forbidden(request),
    Http404: lambda request, error: Problem(404, "not-found", str(error) or "Not found."),
    Missing: lambda request, error: Problem(404, "file-missing", "The server has lost this file."),
    Pruned: _pruned,
    Unconfirmed: lambda request, error: confirmation_required(str(error)),
    Refusal: lambda request, error: Problem(409, "refused", str(error)),
}


def _respond(
    convert: Callable[[HttpRequest, Any], Problem], request: HttpRequest, error: Any
) -> HttpResponse:
    return convert(request, error).response()


def _reraise(request: HttpRequest, error: Any) -> HttpResponse:
    """Leave an unexpected exception to Django, which logs and reports it."""
    raise error


def add_error_handlers(api: NinjaAPI) -> None:
    api.add_exception_handler(Exception, _reraise)
    for kind, convert in _CONVERTERS.items():
        api.add_exception_handler(kind, partial(_respond, convert))
