"""The BOINC scheduler endpoint, where clients report finished results and request more work."""

from __future__ import annotations

import time

from django.http import HttpRequest, HttpResponse
from django.views.decorators.http import require_POST

from pymw_bridge.boinc.scheduler import handle, put_off
from tournament.core.http.concurrency import SENDING, Crowded, slots
from tournament.domain.accounts.throttle import place
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.project import downloads, project_settings, uploads
from tournament.web.boinc.middleware import declared_length, plain

MAX_REQUEST = 8_000_000  # up to 64 reports, each with 64 kB of program output
SLOWEST = 20.0  # seconds allowed for receiving a request
CHUNK_SIZE = 65_536


@require_POST
def scheduler(request: HttpRequest) -> HttpResponse:
    """Handle a BOINC scheduler request. A body that is too large gets a 413 response.

    If no upload slot is free or the client sends too slowly, the reply is a normal one that asks
    the client to retry later. An HTTP error would make the client wait longer after each attempt.
    """
    if (declared_length(request) or 0) > MAX_REQUEST:
        return plain(f"The request is too large. The limit is {MAX_REQUEST} bytes.", status=413)
    try:
        with slots(SENDING).one():
            body = _read(request)
    except (Crowded, OSError):
        return HttpResponse(put_off(project_settings()), content_type="text/xml")
    reply = handle(
        DjangoStore(),
        project_settings(),
        body,
        now=time.time(),
        ip=place(request),
        outputs=uploads(),
        gzipped_nbytes=downloads().gzipped_nbytes,
    )
    return HttpResponse(reply, content_type="text/xml")


def _read(request: HttpRequest) -> bytes:
    """Read the request body. Raise OSError if reading fails or takes too long.

    `request.body` is not used, because it applies Django's size limits for forms.
    """
    deadline = time.monotonic() + SLOWEST
    chunks = []
    while chunk := request.read(CHUNK_SIZE):
        chunks.append(chunk)
        if time.monotonic() > deadline:
            raise TimeoutError("the request arrives too slowly")
    return b"".join(chunks)
