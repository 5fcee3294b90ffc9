"""URL routing and request handlers of a standalone project, independent of the HTTP server."""

from __future__ import annotations

import html
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import unquote, urlsplit

from pymw_bridge.boinc.protocol.account_rpc import (
    BoincError,
    Platform,
    ProjectConfig,
    write_error,
    write_master_page_lines,
    write_project_config,
)
from pymw_bridge.boinc.scheduler.handler import defer_reply, handle
from pymw_bridge.boinc.standalone.project import Project
from pymw_bridge.boinc.store import StoreUnavailable
from pymw_bridge.boinc.transfer.downloads import Download, Downloads, parse_range
from pymw_bridge.boinc.transfer.uploads import Uploads

__all__ = ["Request", "Response", "Router"]

_XML = "text/xml; charset=utf-8"
_TEXT = "text/plain; charset=utf-8"
_MAX_REQUEST_BYTES = 8_000_000  # limit for the body of a scheduler request
_GET = ("GET", "HEAD")
_ATTACH_BY_KEY = (
    "This project does not use email addresses. Ask its operator for an account key, and attach"
    " with that key"
)


@dataclass(frozen=True, slots=True)
class Request:
    """An HTTP request.

    `path` is still percent-encoded and has no query string. `read(n)` returns at most `n` bytes of
    the body, returns b"" at the end, and may raise OSError. `length` is the Content-Length, or None
    if the header is missing.
    """

    method: str
    path: str
    read: Callable[[int], bytes]
    length: int | None
    range: str = ""
    ip: str = ""


@dataclass(frozen=True, slots=True)
class Response:
    """An HTTP response, whose body is `content` or the bytes of `file` from `start` to `end`."""

    status: int
    content: bytes = b""
    kind: str = _TEXT
    headers: tuple[tuple[str, str], ...] = ()
    file: Path | None = field(default=None)
    start: int = 0
    end: int = 0

    @property
    def nbytes(self) -> int:
        return self.end - self.start if self.file else len(self.content)


class Router:
    """Dispatches HTTP requests to a project's handlers. `clock` returns epoch seconds."""

    def __init__(self, project: Project, *, clock: Callable[[], float] = time.time) -> None:
        self._project = project
        self._settings = project.settings
        self._clock = clock
        self._root = urlsplit(project.settings.master_url).path
        self._uploads = Uploads(project.uploads, project.store, project.settings)
        self._downloads = Downloads(project.store, project.settings, project.locate)
        # Keyed by the first path segment and the number of further segments.
        self._routes: dict[tuple[str, int], tuple[tuple[str, ...], Callable[..., Response]]] = {
            ("", 0): (_GET, self._master_page),
            ("get_project_config.php", 0): (_GET, self._config),
            ("lookup_account.php", 0): (_GET, self._lookup_account),
            ("create_account.php", 0): (_GET, self._create_account),
            ("scheduler", 0): (("POST",), self._scheduler),
            ("file_upload_handler", 2): (("POST",), self._upload),
            ("download", 1): (_GET, self._public_file),
            ("download", 3): (_GET, self._private_file),
        }

    def answer(self, request: Request) -> Response:
        """Return the response to a request.

        Invalid input or an unavailable database produces an error response, never an exception.
        """
        segment, parts = self._split_path(request.path)
        methods, route = self._routes.get((segment, len(parts)), ((), _not_found))
        if methods and request.method not in methods:
            return Response(405, b"Method not allowed\n", headers=(("Allow", ", ".join(methods)),))
        try:
            return route(request, *parts)
        except StoreUnavailable:
            return Response(
                503, b"Service unavailable; try again later\n", headers=(("Retry-After", "60"),)
            )

    def route_name(self, path: str) -> str:
        """Return the route's name, or "?". It is safe to log, having no file names or tokens."""
        segment, parts = self._split_path(path)
        return f"/{segment}" if (segment, len(parts)) in self._routes else "?"

    def _split_path(self, path: str) -> tuple[str, list[str]]:
        if not path.startswith(self._root):
            return "?", []
        segment, *parts = path[len(self._root) :].split("/")
        return segment, [unquote(part) for part in parts]

    def _master_page(self, _request: Request) -> Response:
        name, url = (html.escape(text) for text in (self._settings.name, self._settings.master_url))
        links = write_master_page_lines(self._settings.urls[0])
        page = (
            f'<!DOCTYPE html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n'
            f"<title>{name}</title>\n{links}</head>\n<body>\n<h1>{name}</h1>\n"
            "<p>This is a BOINC project. Attach a computer with its account key:</p>\n"
            f"<pre>boinccmd --project_attach {url} KEY</pre>\n</body>\n</html>\n"
        )
        return Response(200, page.encode(), "text/html; charset=utf-8")

    def _config(self, _request: Request) -> Response:
        platforms = tuple(Platform(name, name) for name in self._project.store.platforms())
        config = ProjectConfig(self._settings.name, self._settings.master_url, platforms)
        return Response(200, write_project_config(config), _XML)

    def _lookup_account(self, _request: Request) -> Response:
        return Response(200, write_error(BoincError.DB_NOT_FOUND, _ATTACH_BY_KEY), _XML)

    def _create_account(self, _request: Request) -> Response:
        error = BoincError.ACCT_CREATION_DISABLED
        return Response(200, write_error(error, _ATTACH_BY_KEY), _XML)

    def _scheduler(self, request: Request) -> Response:
        if request.length is None:
            return Response(411, b"A Content-Length header is required\n")
        if request.length > _MAX_REQUEST_BYTES:
            return Response(413, b"Request too large\n")
        try:
            body = _read_body(request)
        except OSError:
            return Response(200, defer_reply(self._settings), _XML)
        reply = handle(
            self._project.store,
            self._settings,
            body,
            now=self._clock(),
            ip=request.ip,
            outputs=self._uploads,
            gzipped_nbytes=self._downloads.gzipped_nbytes,
        )
        return Response(200, reply, _XML)

    def _upload(self, request: Request, result_name: str, token: str) -> Response:
        reply = self._uploads.receive(result_name, token, request.read, request.length)
        return Response(200, reply)

    def _public_file(self, request: Request, name: str) -> Response:
        return _file(self._downloads.public(name), request)

    def _private_file(self, request: Request, result: str, token: str, name: str) -> Response:
        return _file(self._downloads.private(result, token, name), request)


def _not_found(_request: Request, *_parts: str) -> Response:
    return Response(404, b"Not found\n")


def _file(found: Download | None, request: Request) -> Response:
    if found is None:
        return _not_found(request)
    part = parse_range(found.nbytes, request.range)
    # A file's content never changes, so public files can be cached indefinitely. Private files must
    # not be cached.
    cache = "private, no-store" if found.private else "public, max-age=31536000, immutable"
    headers = [("Accept-Ranges", "bytes"), ("Cache-Control", cache)]
    if extent := part.content_range(found.nbytes):
        headers.append(("Content-Range", extent))
    return Response(
        part.status,
        kind="application/octet-stream",
        headers=tuple(headers),
        file=found.path,
        start=part.start,
        end=part.end,
    )


def _read_body(request: Request) -> bytes:
    """Read the whole body. Raises OSError if it is shorter than its Content-Length."""
    chunks, left = [], request.length or 0
    while left and (chunk := request.read(min(left, 1 << 16))):
        chunks.append(chunk)
        left -= len(chunk)
    if left:
        raise OSError("the request body ended early")
    return b"".join(chunks)
