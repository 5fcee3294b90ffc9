"""Large file downloads, with a concurrency limit so that slow clients cannot use up all threads."""

from __future__ import annotations

import tempfile
import threading
from collections.abc import Callable
from typing import BinaryIO

from django.conf import settings
from django.http import FileResponse, HttpRequest
from django.http.response import HttpResponseBase
from django.shortcuts import render

from tournament.core.database.transactions import snapshot
from tournament.core.http.buffered_socket import BufferedSocket
from tournament.core.http.concurrency import (
    USER_DOWNLOADS,
    SlotFile,
    TooBusy,
    set_socket_timeout,
    slots,
)

RETRY_AFTER = 60  # seconds


def download(
    request: HttpRequest,
    open_file: Callable[[], BinaryIO],
    *,
    name: str,
    kind: str,
    is_shared: bool = False,
) -> HttpResponseBase:
    """Return the file from `open_file` as an attachment called `name`.

    `kind` is the content type. If too many downloads are in progress, a 503 page is returned and
    `open_file` is not called. Pass `is_shared` if all users get the same file. The limit is then
    skipped if the server can send the file without occupying a request thread.
    """
    if is_shared and isinstance(request.META.get("gunicorn.socket"), BufferedSocket):
        whole = FileResponse(open_file(), as_attachment=True, filename=name, content_type=kind)
        whole.block_size = 2**26  # A BytesIO then yields its bytes at once, without a copy.
        return whole
    free = slots(USER_DOWNLOADS)
    try:
        free.acquire()
    except TooBusy:
        response = render(request, "too_many_downloads.html", status=503)
        response["Retry-After"] = str(RETRY_AFTER)
        return response
    try:
        file = SlotFile(open_file(), free)
    except BaseException:
        free.release()
        raise
    set_socket_timeout(request)
    return FileResponse(file, as_attachment=True, filename=name, content_type=kind)


def build_temp_file(fill: Callable[[BinaryIO], None]) -> BinaryIO:
    """Return a temporary file that `fill` has written from one consistent database snapshot.

    The file is complete before the download starts, so a slow client holds neither a database
    connection nor a transaction.
    """
    file = tempfile.TemporaryFile(dir=settings.VAR)  # noqa: SIM115 - the caller closes it
    try:
        with _build_lock, snapshot():
            fill(file)
    except BaseException:
        file.close()
        raise
    file.seek(0)
    return file


# Building several files at once would only slow down each of them and every page.
_build_lock = threading.Lock()
