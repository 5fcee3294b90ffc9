"""Rejection of input that an endpoint would ignore, such as an option in the query string."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any

from django.http import HttpRequest
from ninja.operation import Operation

from tournament.web.common.request_bodies import MULTIPART

from .error_handlers import invalid

MAX_NAME_LENGTH = 100
_EMPTY_BODIES = (b"", b"{}", b"null")  # Some libraries always send one.


def rejecting_unused_input(operation: Operation) -> Callable[..., Any]:
    """Return the operation's view function, preceded by the check.

    A read may have unknown query parameters, which scripts add to get past caches.
    """
    view = operation.view_func
    sources = {model.__ninja_param_source__: model for model in operation.models}
    reads_body = "body" in sources or "requestBody" in (operation.openapi_extra or {})
    known = sources["query"].__ninja_flatten_map__ if "query" in sources else ()

    @wraps(view)
    def checked(request: HttpRequest, **arguments: Any) -> Any:
        if request.method != "GET" and (names := [one for one in request.GET if one not in known]):
            advice = " Send options in the body." if reads_body else ""
            raise invalid((names[0][:MAX_NAME_LENGTH], f"There is no such parameter.{advice}"))
        if not reads_body and _has_content(request):
            raise invalid(("", "This endpoint takes no request body."))
        return view(request, **arguments)

    return checked


def _has_content(request: HttpRequest) -> bool:
    body = b"".join(request.body.split())
    if request.content_type == MULTIPART:
        return b"name=" in body
    return body not in _EMPTY_BODIES
