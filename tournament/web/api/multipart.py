"""Reading of multipart request bodies, which must be complete.

Django accepts a body that ends early, and returns the parts that arrived. An upload could then be
stored without its last fields, such as the name of the main file.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from typing import Any

from django.core.files.uploadedfile import UploadedFile
from django.http import HttpRequest, QueryDict, UnreadablePostError
from django.http.multipartparser import MultiPartParser, MultiPartParserError
from django.utils.datastructures import MultiValueDict

from .error_handlers import invalid
from .problems import Problem, generic_problem

MULTIPART = "multipart/form-data"
_TAIL_BYTES = 1024
_MAX_NAME_LENGTH = 100


class _Body:
    """A request's body, as a stream that remembers the last bytes that were read."""

    def __init__(self, request: HttpRequest) -> None:
        self._request = request
        self.tail = b""

    def read(self, size: int) -> bytes:
        data = self._request.read(size)
        self.tail = (self.tail + data)[-_TAIL_BYTES:]
        return data


@contextmanager
def multipart_body(
    request: HttpRequest, names: Collection[str]
) -> Iterator[tuple[QueryDict, MultiValueDict[str, UploadedFile[Any]]]]:
    """Yield the request's fields and files, and close the files afterwards.

    Raise a Problem if the body is incomplete, or has a part whose name is not in `names`.
    """
    if request.content_type != MULTIPART:
        raise Problem(415, "unsupported-media-type", f"Send the file as {MULTIPART}.")
    if not request.META.get("CONTENT_LENGTH"):
        raise Problem(411, "length-required", "Send the upload with a Content-Length header.")
    body: Any = _Body(request)
    try:
        fields, files = MultiPartParser(
            request.META, body, request.upload_handlers, "utf-8"
        ).parse()
    except UnreadablePostError:
        raise _incomplete() from None
    except MultiPartParserError:
        raise generic_problem(400) from None
    try:
        boundary = (request.content_params or {}).get("boundary", "")
        if f"--{boundary}--".encode() not in body.tail:
            raise _incomplete()
        if unknown := [name for name in (*fields, *files) if name not in names]:
            raise invalid((unknown[0][:_MAX_NAME_LENGTH], "There is no such field."))
        yield fields, files
    finally:
        for _, uploads in files.lists():
            for upload in uploads:
                upload.close()


def _incomplete() -> Problem:
    detail = "The upload did not arrive completely, so nothing was stored. Send it again."
    return Problem(400, "incomplete-upload", detail)
