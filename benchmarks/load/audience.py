"""Simulated browsers that open a page with an empty cache, poll, upload and download.

Every request has a time at which it is due, whatever happened to earlier ones, and its response
time counts from then. A slow server therefore cannot reduce its own load.
"""

from __future__ import annotations

import asyncio
import gzip
import html
import random
import re
import ssl
import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass, field

from benchmarks.load.connection import Connection, RequestFailed

POLL_INTERVAL, JITTER = 3.0, 0.2  # as in static/js/live-feed.js
BROWSER_CONNECTIONS = 6
"""Connections of a browser without TLS. With TLS, a browser uses one, for HTTP/2."""
CSRF_TOKEN = "a" * 32
_UPLOAD_FORM = (
    b'--boundary0\r\nContent-Disposition: form-data; name="consent"\r\n\r\non\r\n'
    b'--boundary0\r\nContent-Disposition: form-data; name="file"; filename="team.zip"\r\n\r\n'
    b"%b\r\n--boundary0--\r\n"
)
_ETAG = re.compile(rb"\r\netag: *([^\r]+)", re.IGNORECASE)
_GZIPPED = re.compile(rb"\r\ncontent-encoding: *gzip", re.IGNORECASE)
_DONE = re.compile(rb"<strong>(\d+)</strong> pairings done")
_FEED = re.compile(rb'data-feed="([^"]+)"')

Rounds = Sequence[Sequence[str]]


@dataclass
class Audience:
    """One run against a loopback `port`. All times are Unix times or seconds.

    `loads`, `polls` and `uploads` are response times, and `sizes` has the bytes of each load.
    `updates` has the time and the numbers of results before and after each poll that brought news.
    """

    port: int
    tls: ssl.SSLContext | None = None
    loads: list[float] = field(default_factory=list)
    polls: list[float] = field(default_factory=list)
    uploads: list[float] = field(default_factory=list)
    sizes: list[int] = field(default_factory=list)
    updates: list[tuple[float, int, int]] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)
    _done_in: dict[bytes, int] = field(default_factory=dict)

    async def watch(self, due: float, end: float, path: str, files: Rounds, session: str) -> None:
        """Open a tournament's page at `due`, and poll its feed until `end`."""
        rng = random.Random(due)
        async with self.connection() as connection:
            page = await self.load(connection, due, path, files, session)
            if not (feed := _FEED.search(page)):
                return
            url, etag, known = html.unescape(feed[1].decode()), b"", _done(page)
            due = time.time()
            while (due := due + POLL_INTERVAL * (1 + JITTER * rng.uniform(-1, 1))) < end:
                headers = {"If-None-Match": etag.decode(), "X-Requested-With": "live"}
                await asyncio.sleep(due - time.time())
                head, body = await self._send(connection, self._head("GET", url, session, headers))
                self.polls.append(time.time() - due)
                if body and (found := _ETAG.search(head)):
                    etag = found[1]
                    if etag not in self._done_in:
                        self._done_in[etag] = _done(_decoded(head, body))
                    self.updates.append((time.time(), known, self._done_in[etag]))
                    known = max(known, self._done_in[etag])

    async def load(
        self, connection: Connection, due: float, path: str, files: Rounds, session: str
    ) -> bytes:
        """Request a page at `due` and then its files, and return its HTML."""
        await asyncio.sleep(due - time.time())
        request = self._head("GET", path, session, {"Accept": "text/html,*/*;q=0.8"})
        head, page = await self._send(connection, request)
        size = len(page)
        async with AsyncExitStack() as stack:
            others = range(0 if self.tls else BROWSER_CONNECTIONS - 1)
            pool = [
                connection,
                *[await stack.enter_async_context(self.connection()) for _ in others],
            ]
            for paths in map(iter, files):
                size += sum(
                    await asyncio.gather(*(self._fetch(one, paths, session) for one in pool))
                )
        self.loads.append(time.time() - due)
        self.sizes.append(size)
        return _decoded(head, page)

    async def upload(self, times: Iterable[float], uploads: Iterable[tuple[str, bytes]]) -> None:
        """Upload each (session, zip file) at its time."""

        async def send(due: float, session: str, data: bytes) -> None:
            body = _UPLOAD_FORM % data
            headers = {
                "Content-Type": "multipart/form-data; boundary=boundary0",
                "Content-Length": str(len(body)),
                "Origin": self.url,
                "X-CSRFToken": CSRF_TOKEN,
            }
            await asyncio.sleep(due - time.time())
            async with self.connection() as connection:
                request = self._head("POST", "/my-team/upload/", session, headers) + body
                await self._send(connection, request, (b"201",))
            self.uploads.append(time.time() - due)

        await asyncio.gather(*(send(due, *one) for due, one in zip(times, uploads, strict=False)))

    async def download(self, path: str, session: str, bytes_per_second: float) -> None:
        async with self.connection(bytes_per_second) as connection:
            await self._send(connection, self._head("GET", path, session, {}))

    @property
    def url(self) -> str:
        return f"{'https' if self.tls else 'http'}://127.0.0.1:{self.port}"

    def connection(self, bytes_per_second: float = 0) -> Connection:
        return Connection("127.0.0.1", self.port, self.tls, bytes_per_second)

    async def _fetch(self, connection: Connection, paths: Iterator[str], session: str) -> int:
        requests = (self._head("GET", path, session, {"Accept": "*/*"}) for path in paths)
        return sum([len((await self._send(connection, request))[1]) for request in requests])

    async def _send(
        self, connection: Connection, request: bytes, good: Sequence[bytes] = (b"200", b"304")
    ) -> tuple[bytes, bytes]:
        try:
            head, body = await connection.exchange(request)
            if head[9:12] not in good:
                raise RequestFailed(f"{head[:40]!r} {body[:200]!r}")
        except RequestFailed as error:
            self.errors.append(str(error))
            return b"", b""
        return head, body

    def _head(self, method: str, path: str, session: str, more: dict[str, str]) -> bytes:
        headers = {
            "Host": f"127.0.0.1:{self.port}",
            "User-Agent": "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 Chrome/140.0.0.0",
            "Accept": "application/json, */*",
            "Accept-Encoding": "gzip, deflate, br, zstd",
            "Accept-Language": "en-GB,en;q=0.9",
            "Referer": f"{self.url}/",
            "Sec-Fetch-Dest": "empty",
            "Sec-Fetch-Mode": "cors",
            "Sec-Fetch-Site": "same-origin",
            "Cookie": session and f"csrftoken={CSRF_TOKEN}; sessionid={session}",
            **more,
        }
        lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items() if value)
        return f"{method} {path} HTTP/1.1\r\n{lines}\r\n".encode()


def _decoded(head: bytes, body: bytes) -> bytes:
    return gzip.decompress(body) if _GZIPPED.search(head) else body


def _done(page: bytes) -> int:
    (done,) = _DONE.findall(page)
    return int(done)
