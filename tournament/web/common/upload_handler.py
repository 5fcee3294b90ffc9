"""Takes uploaded files up to the site's limit, and drops the rest unread."""

from __future__ import annotations

from tempfile import SpooledTemporaryFile
from typing import Any

from django.conf import settings
from django.core.files.uploadedfile import UploadedFile
from django.core.files.uploadhandler import FileUploadHandler, SkipFile

IN_MEMORY = 5_000_000
"""Bytes of a file that wait in memory; a larger one waits in a file without a name."""


class CappedUpload(FileUploadHandler):
    """All files of a request together may have UPLOAD_MAX_BYTES.

    A file beyond it is missing in `request.FILES`, and `request.upload_too_large` is True.
    """

    used = 0

    def new_file(self, *args: Any, **kwargs: Any) -> None:
        super().new_file(*args, **kwargs)
        self.file = self._empty()

    def _empty(self) -> SpooledTemporaryFile[bytes]:
        return SpooledTemporaryFile(IN_MEMORY)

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
