"""Traffic patterns for the simulated BOINC clients of the load test.

In a closed loop, clients call as fast as the server replies. In an open loop, they call at a set
rate.

A visit is one client's sequence of requests over a single connection. The client uploads the
outputs of all its jobs, then makes one scheduler RPC that reports them and requests more.
"""

from __future__ import annotations

import asyncio
import random
from collections import deque
from collections.abc import Callable, Iterable
from time import monotonic

from benchmarks.load.connection import Connection, RequestFailed
from benchmarks.load.request_samples import Kind, Sample, Samples
from benchmarks.load.simulated_client import BadReply, SimulatedClient

__all__ = ["Traffic"]


class Traffic:
    """A pool of simulated clients that visit the server in rotation and are idle in between."""

    def __init__(
        self, clients: Iterable[SimulatedClient], host: str, port: int, *, wanted: int
    ) -> None:
        self._idle = deque(clients)
        self._address = (host, port)
        self._wanted = wanted

    async def closed(self, *, concurrency: int, seconds: float = 0.0, visits: int = 0) -> Samples:
        """Run a closed loop, which keeps `concurrency` clients talking to the server at all times.

        A visit is one client's uploads and scheduler request. Stop when `visits` visits have
        started or, if `visits` is 0, after `seconds`.
        """
        samples = Samples(began=monotonic())
        remaining = iter(range(visits)) if visits else None

        def should_continue() -> bool:
            if remaining is not None:
                return next(remaining, None) is not None
            return monotonic() - samples.began < seconds

        await asyncio.gather(*(self._repeat(should_continue, samples) for _ in range(concurrency)))
        samples.ended = monotonic()
        return samples

    async def open(self, *, rate: float, seconds: float, seed: int = 1) -> Samples:
        """Run an open loop, which starts `rate` client visits per second without waiting for
        replies.

        A visit is one client's uploads and scheduler request. The start times are random, so `rate`
        is an average. The latency of a visit's first request is counted from its scheduled start.
        """
        rng = random.Random(seed)
        samples = Samples(began=monotonic())
        due = samples.began
        visits: set[asyncio.Task[None]] = set()
        while (due := due + rng.expovariate(rate)) < samples.began + seconds:
            await asyncio.sleep(max(0.0, due - monotonic()))
            visits.add(task := asyncio.create_task(self._visit(samples, due)))
            task.add_done_callback(visits.discard)
        samples.ended = monotonic()
        await asyncio.gather(*visits)
        return samples

    async def _repeat(self, should_continue: Callable[[], bool], samples: Samples) -> None:
        while should_continue():
            await self._visit(samples, monotonic())

    async def _visit(self, samples: Samples, due: float) -> None:
        """Send the next idle client's uploads and scheduler request, and add timings to `samples`.

        The first request is timed from `due`. A failure is recorded in `samples` instead of raised.
        """
        if not self._idle:
            samples.fail("every client is still waiting for an answer")
            return
        client = self._idle.popleft()
        try:
            async with Connection(*self._address) as connection:
                await self._calls(client, connection, samples, due)
        except (BadReply, RequestFailed) as error:
            samples.fail(str(error))
        finally:
            self._idle.append(client)

    async def _calls(
        self, client: SimulatedClient, connection: Connection, samples: Samples, due: float
    ) -> None:
        for job in client.jobs:
            client.check_upload_reply(await connection.send(client.upload(job)))
            samples.add(Sample(Kind.UPLOAD, due, due := monotonic()))
        reply = await connection.send(client.scheduler_request(self._wanted))
        now = monotonic()
        reported, sent = client.handle_reply(reply)
        samples.add(Sample(Kind.SCHEDULER, due, now, reported, sent))
