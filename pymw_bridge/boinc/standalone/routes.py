"""What the addresses of a stand-alone project answer, whatever carries requests to them."""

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
from pymw_bridge.boinc.scheduler.handler import handle, put_off
from pymw_bridge.boinc.standalone.project import Project
from pymw_bridge.boinc.store import StoreUnavailable
from pymw_bridge.boinc.transfer.downloads import Download, Downloads, part_of
from pymw_bridge.boinc.transfer.uploads import Uploads

__all__ = ["Addresses", "Answer", "Question"]

_XML = "text/xml; charset=utf-8"
_TEXT = "text/plain; charset=utf-8"
_MOST_REQUEST = 8_000_000  # bytes of a scheduler request
_GET = ("GET", "HEAD")
_ATTACH_BY_KEY = (
    "This project does not use email addresses. Ask its operator for an account key, and attach"
    " with that key"
)


@dataclass(frozen=True, slots=True)
class Question:
    """A request. `path` is its address without a query, still quoted; `read(n)` gives at most `n`
    bytes of the body, b"" at its end, and may raise OSError; `length` is None if it says none."""

    method: str
    path: str
    read: Callable[[int], bytes]
    length: int | None
    range: str = ""
    ip: str = ""


@dataclass(frozen=True, slots=True)
class Answer:
    """A reply: either `content` or the bytes of `file` from `start` to `end`."""

    status: int
    content: bytes = b""
    kind: str = _TEXT
    headers: tuple[tuple[str, str], ...] = ()
    file: Path | None = field(default=None)
    start: int = 0
    end: int = 0

    @property
    def nbytes(self) -> int:
        """The length of the body."""
        return self.end - self.start if self.file else len(self.content)


class Addresses:
    """Answers for one project. `clock` gives seconds since the epoch."""

    def __init__(self, project: Project, *, clock: Callable[[], float] = time.time) -> None:
        self._project = project
        self._settings = project.settings
        self._clock = clock
        self._root = urlsplit(project.settings.master_url).path
        self._uploads = Uploads(project.uploads, project.store, project.settings)
        self._downloads = Downloads(project.store, project.settings, project.locate)
        # By the first part of an address and the number of further parts.
        self._routes: dict[tuple[str, int], tuple[tuple[str, ...], Callable[..., Answer]]] = {
            ("", 0): (_GET, self._master_page),
            ("get_project_config.php", 0): (_GET, self._config),
            ("lookup_account.php", 0): (_GET, self._lookup_account),
            ("create_account.php", 0): (_GET, self._create_account),
            ("scheduler", 0): (("POST",), self._scheduler),
            ("file_upload_handler", 2): (("POST",), self._upload),
            ("download", 1): (_GET, self._public_file),
            ("download", 3): (_GET, self._private_file),
        }

    def answer(self, question: Question) -> Answer:
        """The reply to a request; never raises for what came or for a store that is away."""
        place, parts = self._place(question.path)
        methods, route = self._routes.get((place, len(parts)), ((), _nothing))
        if methods and question.method not in methods:
            return Answer(405, b"Method not allowed\n", headers=(("Allow", ", ".join(methods)),))
        try:
            return route(question, *parts)
        except StoreUnavailable:
            return Answer(
                503, b"Service unavailable; try again later\n", headers=(("Retry-After", "60"),)
            )

    def place(self, path: str) -> str:
        """What a request was for, for a log: no names, tokens or queries."""
        place, parts = self._place(path)
        return f"/{place}" if (place, len(parts)) in self._routes else "?"

    def _place(self, path: str) -> tuple[str, list[str]]:
        if not path.startswith(self._root):
            return "?", []
        place, *parts = path[len(self._root) :].split("/")
        return place, [unquote(part) for part in parts]

    def _master_page(self, _question: Question) -> Answer:
        name, url = (html.escape(text) for text in (self._settings.name, self._settings.master_url))
        links = write_master_page_lines(self._settings.addresses[0])
        page = (
            f'<!DOCTYPE html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n'
            f"<title>{name}</title>\n{links}</head>\n<body>\n<h1>{name}</h1>\n"
            "<p>This is a BOINC project. Attach a computer with its account key:</p>\n"
            f"<pre>boinccmd --project_attach {url} KEY</pre>\n</body>\n</html>\n"
        )
        return Answer(200, page.encode(), "text/html; charset=utf-8")

    def _config(self, _question: Question) -> Answer:
        platforms = tuple(Platform(name, name) for name in self._project.store.platforms())
        config = ProjectConfig(self._settings.name, self._settings.master_url, platforms)
        return Answer(200, write_project_config(config), _XML)

    def _lookup_account(self, _question: Question) -> Answer:
        return Answer(200, write_error(BoincError.DB_NOT_FOUND, _ATTACH_BY_KEY), _XML)

    def _create_account(self, _question: Question) -> Answer:
        error = BoincError.ACCT_CREATION_DISABLED
        return Answer(200, write_error(error, _ATTACH_BY_KEY), _XML)

    def _scheduler(self, question: Question) -> Answer:
        if question.length is None:
            return Answer(411, b"A Content-Length header is required\n")
        if question.length > _MOST_REQUEST:
            return Answer(413, b"Request too large\n")
        try:
            body = _whole(question)
        except OSError:
            return Answer(200, put_off(self._settings), _XML)
        reply = handle(
            self._project.store,
            self._settings,
            body,
            now=self._clock(),
            ip=question.ip,
            outputs=self._uploads,
            gzipped_nbytes=self._downloads.gzipped_nbytes,
        )
        return Answer(200, reply, _XML)

    def _upload(self, question: Question, result_name: str, token: str) -> Answer:
        reply = self._uploads.receive(result_name, token, question.read, question.length)
        return Answer(200, reply)

    def _public_file(self, question: Question, name: str) -> Answer:
        return _file(self._downloads.public(name), question)

    def _private_file(self, question: Question, result: str, token: str, name: str) -> Answer:
        return _file(self._downloads.private(result, token, name), question)


def _nothing(_question: Question, *_parts: str) -> Answer:
    return Answer(404, b"Not found\n")


def _file(found: Download | None, question: Question) -> Answer:
    if found is None:
        return _nothing(question)
    part = part_of(found.nbytes, question.range)
    # A name means one content for ever; a private file is nobody else's.
    cache = "private, no-store" if found.private else "public, max-age=31536000, immutable"
    headers = [("Accept-Ranges", "bytes"), ("Cache-Control", cache)]
    if extent := part.content_range(found.nbytes):
        headers.append(("Content-Range", extent))
    return Answer(
        part.status,
        kind="application/octet-stream",
        headers=tuple(headers),
        file=found.path,
        start=part.start,
        end=part.end,
    )


def _whole(question: Question) -> bytes:
    """The whole body; OSError if it ends before its length."""
    pieces, left = [], question.length or 0
    while left and (piece := question.read(min(left, 1 << 16))):
        pieces.append(piece)
        left -= len(piece)
    if left:
        raise OSError("the request body ended early")
    return b"".join(pieces)
