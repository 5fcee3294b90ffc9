"""The load generator: the process in which all simulated clients run.

    python -m benchmarks.load.generator

It reads JSON lines from standard input. The first line lists the hosts to simulate. Each further
line requests a measurement, and is answered with one line of statistics. Clients keep their
assigned jobs from one measurement to the next.
"""

from __future__ import annotations

import asyncio
import base64
import json
import resource
import sys
from typing import Any
from urllib.parse import urlsplit

from benchmarks.load.simulated_client import AttachedHost, Output, SimulatedClient
from benchmarks.load.traffic import Traffic

WINDOWS = 3


def main() -> int:
    traffic = _traffic(json.loads(sys.stdin.readline()))
    for line in sys.stdin:
        before = _cpu_seconds()
        stats = asyncio.run(_measure(traffic, json.loads(line)))
        stats["cpu"] = _cpu_seconds() - before
        print(json.dumps(stats), flush=True)
    return 0


def _traffic(project: dict[str, Any]) -> Traffic:
    output = Output.of(base64.b64decode(project["output"]))
    url = urlsplit(project["scheduler_url"])
    clients = [
        SimulatedClient(AttachedHost(hostid, key), project["scheduler_url"], output)
        for hostid, key in project["hosts"]
    ]
    host, port = url.hostname or "127.0.0.1", url.port or 80
    return Traffic(clients, host, port, wanted=project["wanted"])


async def _measure(traffic: Traffic, options: dict[str, Any]) -> dict[str, Any]:
    loop = {"closed": traffic.closed, "open": traffic.open}[options.pop("loop")]
    samples = await loop(**options)
    return samples.summary(WINDOWS)


def _cpu_seconds() -> float:
    used = resource.getrusage(resource.RUSAGE_SELF)
    return used.ru_utime + used.ru_stime


if __name__ == "__main__":
    sys.exit(main())
