"""The BOINC scheduler endpoint, where clients report finished results and request more work."""

from __future__ import annotations

import time

from django.http import HttpRequest, HttpResponse
from django.views.decorators.http import require_POST

from pymw_bridge.boinc.scheduler import defer_reply, handle
from tournament.core.http.concurrency import BOINC_UPLOADS, TooBusy, slots
from tournament.domain.accounts.throttle import client_address
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.project import downloads, project_settings, uploads
from tournament.web.boinc.middleware import plain_response
from tournament.web.common.request_bodies import declared_length

MAX_REQUEST_BYTES = 8_000_000  # up to 64 reports, each with 64 kB of program output
READ_TIMEOUT = 20.0  # seconds allowed for receiving a request
CHUNK_SIZE = 65_536


@require_POST
def scheduler(request: HttpRequest) -> HttpResponse:
    """Handle a BOINC scheduler request. A body that is too large gets a 413 response.

    A busy server or a slow client gets a normal reply that asks for a retry, because BOINC clients
    lengthen their retry delay after every HTTP error.
    """
    if (declared_length(request) or 0) > MAX_REQUEST_BYTES:
        return plain_response(
            f"The request is too large. The limit is {MAX_REQUEST_BYTES} bytes.", status=413
        )
    try:
        with slots(BOINC_UPLOADS).hold():
            body = _read_body(request)
    except TooBusy, OSError:
        return HttpResponse(defer_reply(project_settings()), content_type="text/xml")
    reply = handle(
        DjangoStore(),
        project_settings(),
        body,
        now=time.time(),
        ip=client_address(request),
        outputs=uploads(),
        gzipped_nbytes=downloads().gzipped_nbytes,
    )
    return HttpResponse(reply, content_type="text/xml")


def _read_body(request: HttpRequest) -> bytes:
    """Read the request body. Raise OSError if reading fails or takes too long.

    `request.body` is not used, because it applies Django's size limits for forms.
    """
    deadline = time.monotonic() + READ_TIMEOUT
    chunks = []
    while chunk := request.read(CHUNK_SIZE):
        chunks.append(chunk)
        if time.monotonic() > deadline:
            raise TimeoutError("the request arrives too slowly")
    return b"".join(chunks)
