"""The scheduler RPC: clients report what they computed and get more to compute."""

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

MAX_REQUEST = 8_000_000  # 64 reports at a time, each with up to 64 kB that the program wrote
SLOWEST = 20.0  # seconds in which a request must have arrived
PIECE = 65_536


@require_POST
def scheduler(request: HttpRequest) -> HttpResponse:
    """Answers any body; one that is too large is refused.

    Who finds no slot, or sends too slowly, is told to come back: clients take an error for a
    reason to wait longer each time.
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
    """The body, not by `request.body`: its limits are those of forms. Raises OSError."""
    until = time.monotonic() + SLOWEST
    pieces = []
    while piece := request.read(PIECE):
        pieces.append(piece)
        if time.monotonic() > until:
            raise TimeoutError("the request arrives too slowly")
    return b"".join(pieces)
