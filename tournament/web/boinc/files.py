"""File transfer endpoints, where BOINC clients upload outputs and download programs and inputs."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from django.http import FileResponse, Http404, HttpRequest, HttpResponse, StreamingHttpResponse
from django.http.response import HttpResponseBase
from django.views.decorators.http import require_POST, require_safe

from pymw_bridge.boinc.protocol.upload import UploadReply, UploadStatus, write_upload_reply
from pymw_bridge.boinc.transfer.downloads import ByteRange, Download, parse_range
from tournament.core.http.concurrency import (
    BOINC_DOWNLOADS,
    BOINC_UPLOADS,
    SlotFile,
    TooBusy,
    slots,
)
from tournament.volunteers.project import downloads, uploads
from tournament.web.boinc.middleware import plain_response
from tournament.web.common.request_bodies import declared_length
from tournament.web.replays.views import CACHE_IMMUTABLE

CHUNK_SIZE = 65_536
# Downloads up to this many bytes are exempt from the limit on concurrent downloads. The operating
# system buffers this much at once, so a slow client cannot block a thread.
MAX_SMALL_DOWNLOAD_BYTES = 16_384
BUSY = UploadReply(UploadStatus.TRANSIENT, message="too many uploads; try again shortly")


@require_POST
def upload(request: HttpRequest, result: str, token: str) -> HttpResponse:
    """Receive a result's output file as a stream, without buffering it or parsing it as a form."""
    try:
        with slots(BOINC_UPLOADS).hold():
            reply = uploads().receive(result, token, request.read, declared_length(request))
    except TooBusy:
        reply = write_upload_reply(BUSY)
    return HttpResponse(reply, content_type="text/plain")


@require_safe
def public_file(request: HttpRequest, name: str) -> HttpResponseBase:
    """Serve a program or a public input file. The content of a given file name never changes."""
    return _serve(request, downloads().public(name))


@require_safe
def private_file(request: HttpRequest, result: str, token: str, name: str) -> HttpResponseBase:
    """Serve an input file of a BOINC result in progress to a client that has the result's token."""
    return _serve(request, downloads().private(result, token, name))


def _serve(request: HttpRequest, found: Download | None) -> HttpResponseBase:
    if found is None:
        raise Http404
    part = parse_range(found.nbytes, request.headers.get("Range", ""))
    if part.end - part.start <= MAX_SMALL_DOWNLOAD_BYTES:
        return _with_headers(StreamingHttpResponse([_read_range(found.path, part)]), found, part)
    download_slots = slots(BOINC_DOWNLOADS)
    try:
        download_slots.acquire()
    except TooBusy:
        return plain_response("Too many downloads; try again shortly.", status=503)
    try:
        file = SlotFile(found.path.open("rb"), download_slots)
    except BaseException:
        download_slots.release()
        raise
    return _with_headers(_streaming_response(file, found, part), found, part)


def _read_range(path: Path, part: ByteRange) -> bytes:
    with path.open("rb") as file:
        file.seek(part.start)
        return file.read(part.end - part.start)


def _streaming_response(file: SlotFile, found: Download, part: ByteRange) -> HttpResponseBase:
    file.seek(part.start)
    if part.end == found.nbytes:
        return FileResponse(file)
    return StreamingHttpResponse(_FileChunks(file, part.end - part.start))


def _with_headers(response: HttpResponseBase, found: Download, part: ByteRange) -> HttpResponseBase:
    response.status_code = part.status
    response["Content-Type"] = "application/octet-stream"
    response["Content-Length"] = str(part.end - part.start)
    if part.content_range(found.nbytes):
        response["Content-Range"] = part.content_range(found.nbytes)
    response["Accept-Ranges"] = "bytes"
    response["Cache-Control"] = "private, no-store" if found.private else CACHE_IMMUTABLE
    response["X-Content-Type-Options"] = "nosniff"
    return response


class _FileChunks:
    """Response body that yields the next `nbytes` bytes of a file in chunks."""

    def __init__(self, file: SlotFile, nbytes: int) -> None:
        self._file = file
        self._left = nbytes

    def __iter__(self) -> Iterator[bytes]:
        while self._left > 0 and (piece := self._file.read(min(CHUNK_SIZE, self._left))):
            self._left -= len(piece)
            yield piece

    def close(self) -> None:
        self._file.close()
