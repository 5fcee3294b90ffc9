"""Simulated spectators who poll like `static/js/live-feed.js`, and students who upload meanwhile.

Every request has a time at which it is due, whatever happened to earlier ones, and its response
time counts from then. A slow server therefore cannot reduce its own load.
"""

from __future__ import annotations

import asyncio
import gzip
import random
import re
import uuid
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import cycle
from time import monotonic
from typing import Any

from benchmarks.load.connection import Connection, RequestFailed
from benchmarks.load.live_tournament import PAGE

POLL_INTERVAL, JITTER = 3.0, 0.2
RESULT_INTERVAL, UPLOAD_INTERVAL = 1 / 3, 1.0
STANDINGS_SHARE = 0.7  # the other spectators are spread over all blocks of the cross-table
CSRF_TOKEN = "a" * 32
UPLOAD_FORM = (
    '--part\r\nContent-Disposition: form-data; name="consent"\r\n\r\non\r\n'
    '--part\r\nContent-Disposition: form-data; name="file"; filename="myTeam.py"\r\n\r\n'
    "def createTeam(first, second, is_red):\n    return []  # {}\n\r\n--part--\r\n"
)
_ETAG = re.compile(rb"\r\netag: *([^\r]+)", re.IGNORECASE)
_DONE = re.compile(rb"<strong>(\d+)</strong> pairings done")


@dataclass
class Audience:
    """One run against the server on a loopback `port`. Only the time from `start` to `end` counts.

    `polls` and `uploads` are response times. `delays` has, for each spectator and each result, the
    time between storing the result and the spectator's first response that includes it.
    """

    port: int
    start: float
    end: float
    polls: list[float] = field(default_factory=list)
    uploads: list[float] = field(default_factory=list)
    delays: list[float] = field(default_factory=list)
    sizes: list[int] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)
    _stored_at: dict[int, float] = field(default_factory=dict)
    _done_in: dict[bytes, int] = field(default_factory=dict)

    async def watch(self, number: int, session: str, blocks: int) -> None:
        """Poll on a connection of one's own, beginning at a random time before `start`."""
        rng = random.Random(number)
        block = f"crosstable&rows={rng.randrange(blocks)}&columns={rng.randrange(blocks)}"
        path = f"{PAGE}live/feed/?table={'standings' if rng.random() < STANDINGS_SHARE else block}"
        etag, known = b"", 0
        first = rng.uniform(monotonic(), self.start - POLL_INTERVAL)
        async with Connection("127.0.0.1", self.port) as connection:
            for due in self._times(
                first, lambda: POLL_INTERVAL * (1 + JITTER * rng.uniform(-1, 1))
            ):
                request = request_head("GET", path, session, {"If-None-Match": etag.decode()})
                head, body = await self._send(connection, request, due, self.polls, b"200", b"304")
                if not body or not (found := _ETAG.search(head)):
                    continue
                etag, now = found[1], monotonic()
                done = self._pairings_done(etag, body)
                if due >= self.start and known:
                    self.sizes.append(len(body))
                    new = range(known + 1, done + 1)
                    self.delays += [now - self._stored_at.get(one, now) for one in new]
                known = done

    async def upload(self, sessions: Sequence[str]) -> None:
        """Upload a small agent for one team after another."""
        times = self._times(self.start, lambda: UPLOAD_INTERVAL)
        async with Connection("127.0.0.1", self.port) as connection:
            for due, session in zip(times, cycle(sessions)):
                await self._send(connection, _upload(session), due, self.uploads, b"201")

    async def play(self, call: Callable[..., Any]) -> None:
        """Store results at a fixed rate, and let the teams upload again."""
        for due in self._times(monotonic(), lambda: RESULT_INTERVAL):
            await asyncio.sleep(due - monotonic())
            await asyncio.to_thread(call, "finish_checks")
            done = await asyncio.to_thread(call, "store_results", 1)
            self._stored_at.setdefault(done, monotonic())

    def _times(self, due: float, interval: Callable[[], float]) -> Iterator[float]:
        while due < self.end:
            yield due
            due += interval()

    async def _send(
        self, connection: Connection, request: bytes, due: float, times: list[float], *good: bytes
    ) -> tuple[bytes, bytes]:
        await asyncio.sleep(due - monotonic())
        try:
            head, body = await connection.exchange(request)
            if head[9:12] not in good:
                raise RequestFailed(f"{head[:40]!r} {body[:200]!r}")
        except RequestFailed as error:
            self.errors.append(str(error))
            head = body = b""
        if due >= self.start:
            times.append(monotonic() - due)
        return head, body

    def _pairings_done(self, etag: bytes, body: bytes) -> int:
        if etag not in self._done_in:
            (done,) = _DONE.findall(gzip.decompress(body))
            self._done_in[etag] = int(done)
        return self._done_in[etag]


def request_head(method: str, path: str, session: str, more: dict[str, str]) -> bytes:
    """Return the start of a request with the headers that a browser sends."""
    headers = {
        "Host": "127.0.0.1",
        "User-Agent": "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 Chrome/140.0.0.0",
        "Accept": "application/json, */*",
        "Accept-Encoding": "gzip, deflate, br, zstd",
        "Accept-Language": "en-GB,en;q=0.9",
        "Referer": f"http://127.0.0.1{PAGE}",
        "Sec-Fetch-Dest": "empty",
        "Sec-Fetch-Mode": "cors",
        "Sec-Fetch-Site": "same-origin",
        "X-Requested-With": "live",
        "Cookie": session and f"csrftoken={CSRF_TOKEN}; sessionid={session}",
        **more,
    }
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items() if value)
    return f"{method} {path} HTTP/1.1\r\n{lines}\r\n".encode()


def _upload(session: str) -> bytes:
    body = UPLOAD_FORM.format(uuid.uuid4()).encode()
    headers = {
        "Content-Type": "multipart/form-data; boundary=part",
        "Content-Length": str(len(body)),
        "X-CSRFToken": CSRF_TOKEN,
    }
    return request_head("POST", "/my-team/upload/", session, headers) + body
