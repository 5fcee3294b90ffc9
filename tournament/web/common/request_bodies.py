"""Middleware that gives a view the request's whole body, or no request at all.

Django takes a body without a Content-Length, or a form of an unknown type, for an empty one, and
accepts a body that ends early. A missing option would then mean its default, such as "all teams".
"""

from __future__ import annotations

from collections.abc import Callable
from io import BytesIO, IOBase

from django.conf import settings
from django.core.exceptions import BadRequest
from django.http import HttpRequest
from django.http.response import HttpResponseBase

from tournament.core.http.concurrency import set_socket_timeout
from tournament.web.api.problems import Problem

MULTIPART = "multipart/form-data"
_FORM_TYPES = (MULTIPART, "application/x-www-form-urlencoded")
_JSON, _WITH_BODY = "application/json", ("POST", "PUT", "PATCH")
_TAIL_BYTES = 1024
_MAX_DIGITS = 15
_INCOMPLETE = "The request did not arrive completely, so nothing was stored. Send it again."


class UnreadBody(BadRequest):
    """The body cannot be read in full. By default, the reason is that it ends early."""

    def __init__(self, problem: Problem | None = None) -> None:
        self.problem = problem or Problem(400, "incomplete-upload", _INCOMPLETE)
        super().__init__(self.problem.detail)


def declared_length(request: HttpRequest) -> int | None:
    """Return the request's Content-Length, or None if it is missing or not a decimal number.

    A value with more than 15 digits is returned as 10^15, which exceeds every size limit.
    """
    text = str(request.META.get("CONTENT_LENGTH") or "")
    if not (text.isascii() and text.isdigit()):
        return None
    return int(text) if len(text) <= _MAX_DIGITS else 10**_MAX_DIGITS


class RequestBodyMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        if "Transfer-Encoding" in request.headers:
            _read_chunks(request)
        is_json_write = request.content_type == _JSON and request.method in _WITH_BODY
        if is_json_write and declared_length(request) is None:
            raise UnreadBody(_length_required())
        if length := declared_length(request):
            is_page = request.method == "POST" and not hasattr(request, "urlconf")
            if is_page and request.content_type not in _FORM_TYPES:
                message = f"Send the form as {' or '.join(_FORM_TYPES)}."
                raise UnreadBody(Problem(415, "unsupported-media-type", message))
            vars(request)["_stream"] = _WholeBody(request, length)
        return self.get_response(request)


def _length_required() -> Problem:
    return Problem(411, "length-required", "Send the request with a Content-Length header.")


def _read_chunks(request: HttpRequest) -> None:
    """Read a chunked body into memory, and give the request its length."""
    limit = settings.DATA_UPLOAD_MAX_MEMORY_SIZE
    too_long = _length_required()
    if not request.META.get("wsgi.input_terminated"):  # The server cannot find the body's end.
        raise UnreadBody(too_long)
    set_socket_timeout(request)
    try:
        body = request.META["wsgi.input"].read(limit + 1)
    except Exception as error:  # Each server has its own exceptions for a broken chunk.
        raise UnreadBody from error
    if len(body) > limit:
        raise UnreadBody(too_long)
    request.META["CONTENT_LENGTH"], vars(request)["_stream"] = str(len(body)), BytesIO(body)


class _WholeBody(IOBase):
    """A stream that raises UnreadBody if it ends before its length or its closing boundary."""

    def __init__(self, request: HttpRequest, length: int) -> None:
        self._source, self._left, self._tail = vars(request)["_stream"], length, b""
        is_multipart = request.content_type == MULTIPART
        boundary = (request.content_params or {}).get("boundary", "")
        self._end = f"--{boundary}--".encode() if is_multipart and boundary else b""
        self._uploads = request.upload_handlers if is_multipart else []

    def read(self, size: int = -1) -> bytes:
        try:
            data: bytes = self._source.read(size)
        except OSError:
            data = b""
        self._left -= len(data)
        self._tail = (self._tail + data[-_TAIL_BYTES:])[-_TAIL_BYTES:]
        has_ended = size < 0 or (size and not data)
        if has_ended if self._left else self._end not in self._tail:
            for upload in self._uploads:
                upload.upload_interrupted()
            raise UnreadBody
        return data
