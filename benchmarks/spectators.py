"""Load test in which a full lecture hall watches a tournament on one web process.

    python -m benchmarks spectators

`SPECTATORS` simulated browsers poll a running tournament of 60 teams for `SPECTATOR_SECONDS`, while
results arrive and students upload. They are anonymous in the first run, and signed in to a private
course in the second. The references are the page `/guide/` and uploads without spectators.
"""

from __future__ import annotations

import asyncio
import os
import tempfile
from collections.abc import Callable, Iterator, Sequence
from math import ceil
from pathlib import Path
from statistics import mean
from time import monotonic
from typing import Any

from benchmarks.load.audience import Audience, request_head
from benchmarks.load.connection import Connection
from benchmarks.load.live_tournament import controlled
from benchmarks.load.request_samples import percentile
from benchmarks.load.site import MeasuredSite
from tournament.processes.connection_limits import raise_open_file_limit

SPECTATORS = int(os.environ.get("SPECTATORS", "1000"))
SECONDS = float(os.environ.get("SPECTATOR_SECONDS", "60"))
TEAMS, BLOCK_SIZE = 60, 16
ARRIVAL_SECONDS = 30.0
"""Time in which the spectators connect, before the measurement begins."""
MAX_P95_MS = 500
GUIDE_REQUESTS = 100
Figures = Iterator[dict[str, Any]]


def run() -> Figures:
    raise_open_file_limit(SPECTATORS + 256)
    with tempfile.TemporaryDirectory() as folder, MeasuredSite(Path(folder)) as site:
        site.environment["WEB_PROCESSES"] = "1"
        with controlled(site) as call:
            sessions = call("create", TEAMS, SPECTATORS)
            site.serve()
            guide = asyncio.run(_guide_cost(site))
            yield _ms("reference: CPU per /guide/ page", guide)
            alone, _ = asyncio.run(_measure(site, call, [], sessions[:TEAMS], SECONDS / 6))
            yield _ms("reference: upload, no spectators, p50", percentile(alone.uploads, 0.5))
            yield {"name": "reference: errors", "value": len(alone.errors), "at_most": 0}
            for name, watching in (("public", [""] * SPECTATORS), ("private", sessions)):
                call("set_private", name == "private")
                measured = _measure(site, call, watching[:SPECTATORS], sessions[:TEAMS], SECONDS)
                yield from _figures(name, *asyncio.run(measured), guide)
            yield {"name": "memory of the web server", "value": site.resident(), "unit": "MB"}


async def _guide_cost(site: MeasuredSite) -> float:
    request = request_head("GET", "/guide/", "", {})
    async with Connection("127.0.0.1", site.port) as connection:
        await connection.send(request)
        before = site.cpu_seconds()
        for _ in range(GUIDE_REQUESTS):
            await connection.send(request)
    return (site.cpu_seconds() - before) / GUIDE_REQUESTS


async def _measure(
    site: MeasuredSite,
    call: Callable[..., Any],
    watching: Sequence[str],
    uploading: Sequence[str],
    seconds: float,
) -> tuple[Audience, float]:
    """Run spectators and uploaders, given as session keys. Also return the server's CPU seconds."""
    start = monotonic() + (ARRIVAL_SECONDS if watching else 0)
    audience, blocks = Audience(site.port, start, start + seconds), ceil(TEAMS / BLOCK_SIZE)
    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(audience.play(call))
        tasks.create_task(audience.upload(uploading))
        for number, session in enumerate(watching):
            tasks.create_task(audience.watch(number, session, blocks))
        await asyncio.sleep(start - monotonic())
        before = site.cpu_seconds()
    for error in sorted(set(audience.errors))[:3]:
        print(error)
    return audience, site.cpu_seconds() - before


def _figures(name: str, audience: Audience, cpu: float, guide: float) -> Figures:
    polls, uploads, delays = audience.polls, audience.uploads, audience.delays
    yield {"name": f"{name}: polls of {SPECTATORS}", "value": len(polls) / SECONDS, "unit": "per s"}
    yield _ms(f"{name}: poll, p50", percentile(polls, 0.5))
    yield _ms(f"{name}: poll, p95", percentile(polls, 0.95)) | {"at_most": MAX_P95_MS}
    yield {"name": f"{name}: errors", "value": len(audience.errors), "at_most": 0}
    yield _ms(f"{name}: upload, p50", percentile(uploads, 0.5))
    yield _ms(f"{name}: upload, p95", percentile(uploads, 0.95))
    yield _ms(f"{name}: age of a result when shown, p50", percentile(delays, 0.5))
    yield _ms(f"{name}: age of a result when shown, p95", percentile(delays, 0.95))
    yield {"name": f"{name}: changed response", "value": mean(audience.sizes) / 1000, "unit": "kB"}
    yield {"name": f"{name}: CPU needed", "value": cpu / SECONDS, "unit": "cores"}
    yield _ms(f"{name}: all server CPU per poll", cpu / len(polls))
    yield {"name": "… relative to /guide/", "value": cpu / len(polls) / guide}


def _ms(name: str, seconds: float) -> dict[str, Any]:
    return {"name": name, "value": 1000 * seconds, "unit": "ms"}
