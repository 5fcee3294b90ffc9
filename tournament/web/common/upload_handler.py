"""An upload handler that enforces the site's size limit and discards files that exceed it."""

from __future__ import annotations

from collections.abc import Callable
from functools import cached_property
from tempfile import SpooledTemporaryFile
from typing import Any

from django.conf import settings
from django.core.files.uploadedfile import UploadedFile
from django.core.files.uploadhandler import FileUploadHandler, SkipFile
from django.http import HttpRequest

from .access import View

MAX_IN_MEMORY_BYTES = 5_000_000
"""The size up to which an upload is kept in memory. Larger uploads go to a temporary file."""
_EXPLAIN_THE_LIMIT = {"agents:upload", "games", "rosters", "similarity", "submission_import"}
"""The views and namespaces that read `request.upload_too_large` themselves."""


def unexplained_size_error(request: HttpRequest) -> str:
    """Return the error for a discarded file that the view would take for no file, or ""."""
    found = request.resolver_match
    if not (found and getattr(request, "upload_too_large", False)):
        return ""
    if {found.view_name, found.namespace} & _EXPLAIN_THE_LIMIT:
        return ""
    megabytes = settings.UPLOAD_MAX_BYTES / 10**6
    return f"Nothing was saved, because the upload is larger than {megabytes:g} MB."


def upload_limit(limit: Callable[[HttpRequest], int]) -> Callable[[View], View]:
    """Return a view decorator that replaces `UPLOAD_MAX_BYTES` with `limit(request)`.

    `limit` must check the user's permission itself, because the CSRF check reads the upload before
    the view can reject the user.
    """

    def decorate(view: View) -> View:
        vars(view)["upload_limit"] = limit
        return view

    return decorate


class CappedUpload(FileUploadHandler):
    """An upload handler that limits the total size of a request's files to `UPLOAD_MAX_BYTES`.

    A file that exceeds the limit is left out of `request.FILES`, and `request.upload_too_large` is
    set to True.
    """

    used = 0

    @cached_property
    def _limit(self) -> int:
        found = self.request.resolver_match
        limit = getattr(found.func, "upload_limit", None) if found else None
        return int(limit(self.request) if limit else settings.UPLOAD_MAX_BYTES)

    def new_file(self, *args: Any, **kwargs: Any) -> None:
        super().new_file(*args, **kwargs)
        self.file = self._empty()

    def _empty(self) -> SpooledTemporaryFile[bytes]:
        # The system's temporary folder is often in memory.
        folder = settings.VAR if self._limit > settings.UPLOAD_MAX_BYTES else None
        return SpooledTemporaryFile(MAX_IN_MEMORY_BYTES, dir=folder)

    def receive_data_chunk(self, raw_data: bytes, start: int) -> None:
        self.used += len(raw_data)
        if self.used > self._limit:
            self.file.close()
            self.file = self._empty()
            self.request.upload_too_large = True
            raise SkipFile
        self.file.write(raw_data)

    def upload_interrupted(self) -> None:
        if hasattr(self, "file"):
            self.file.close()

    def file_complete(self, file_size: int) -> UploadedFile:
        self.file.seek(0)
        return UploadedFile(
            file=self.file,
            name=self.file_name,
            content_type=self.content_type,
            size=file_size,
            charset=self.charset,
            content_type_extra=self.content_type_extra,
        )
