"""Large files for people: however slow their lines are, most threads stay free for pages."""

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
from tournament.core.http.concurrency import DOWNLOADING, Crowded, Held, limit_silence, slots

COME_BACK = 60  # seconds


def download(
    request: HttpRequest, open_file: Callable[[], BinaryIO], *, name: str, kind: str
) -> HttpResponseBase:
    """Sends the file that `open_file` returns, to be saved as `name`; or asks to come back later.

    It is opened, or made, only if it can be sent.
    """
    free = slots(DOWNLOADING)
    try:
        free.take()
    except Crowded:
        response = render(request, "crowded.html", status=503)
        response["Retry-After"] = str(COME_BACK)
        return response
    try:
        file = Held(open_file(), free)
    except BaseException:
        free.give_back()
        raise
    limit_silence(request)
    return FileResponse(file, as_attachment=True, filename=name, content_type=kind)


def file_of(fill: Callable[[BinaryIO], None]) -> BinaryIO:
    """Written whole before anybody gets it: a slow line keeps neither the database nor a
    transaction."""
    file = tempfile.TemporaryFile(dir=settings.VAR)  # noqa: SIM115 - whoever gets it closes it
    try:
        with _one_at_a_time, snapshot():
            fill(file)
    except BaseException:
        file.close()
        raise
    file.seek(0)
    return file


# The others would only make each other, and all pages, slower.
_one_at_a_time = threading.Lock()
