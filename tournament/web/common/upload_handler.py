"""An upload handler that enforces the site's size limit and discards files that exceed it."""

from __future__ import annotations

from tempfile import SpooledTemporaryFile
from typing import Any

from django.conf import settings
from django.core.files.uploadedfile import UploadedFile
from django.core.files.uploadhandler import FileUploadHandler, SkipFile

MAX_IN_MEMORY_BYTES = 5_000_000
"""The size up to which an upload is kept in memory. Larger uploads go to a temporary file."""


class CappedUpload(FileUploadHandler):
    """An upload handler that limits the total size of a request's files to `UPLOAD_MAX_BYTES`.

    A file that exceeds the limit is left out of `request.FILES`, and `request.upload_too_large` is
    set to True.
    """

    used = 0

    def new_file(self, *args: Any, **kwargs: Any) -> None:
        super().new_file(*args, **kwargs)
        self.file = self._empty()

    def _empty(self) -> SpooledTemporaryFile[bytes]:
        return SpooledTemporaryFile(MAX_IN_MEMORY_BYTES)

    def receive_data_chunk(self, raw_data: bytes, start: int) -> None:
        self.used += len(raw_data)
        if self.used > settings.UPLOAD_MAX_BYTES:
            self.file.close()
            self.file = self._empty()
            self.request.upload_too_large = True
            raise SkipFile
        self.file.write(raw_data)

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
