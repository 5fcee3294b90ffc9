"""Reading of multipart request bodies."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from typing import Any

from django.core.files.uploadedfile import UploadedFile
from django.http import HttpRequest, QueryDict
from django.http.multipartparser import MultiPartParser, MultiPartParserError
from django.utils.datastructures import MultiValueDict

from tournament.web.common.request_bodies import MULTIPART

from .error_handlers import invalid
from .problems import Problem, generic_problem
from .unused_input import MAX_NAME_LENGTH

__all__ = ["MULTIPART", "multipart_body"]


@contextmanager
def multipart_body(
    request: HttpRequest, names: Collection[str]
) -> Iterator[tuple[QueryDict, MultiValueDict[str, UploadedFile[Any]]]]:
    """Yield the request's fields and files, and close the files afterwards.

    Raise a Problem if the body has a part whose name is not in `names`.
    """
    if request.content_type != MULTIPART:
        raise Problem(415, "unsupported-media-type", f"Send the file as {MULTIPART}.")
    try:
        fields, files = MultiPartParser(
            request.META, request, request.upload_handlers, "utf-8"
        ).parse()
    except MultiPartParserError:
        raise generic_problem(400) from None
    try:
        if unknown := [name for name in (*fields, *files) if name not in names]:
            raise invalid((unknown[0][:MAX_NAME_LENGTH], "There is no such field."))
        yield fields, files
    finally:
        for _, uploads in files.lists():
            for upload in uploads:
                upload.close()
