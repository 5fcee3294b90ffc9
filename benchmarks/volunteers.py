"""Load test of the site as a BOINC project, with 1,000 hosts and 100,000 queued workunits.

    python -m benchmarks volunteers

Simulated clients use the real protocol over HTTP against `manage.py web`, which runs one process
per core on a temporary MariaDB. They upload outputs of realistic size, report results and request
up to `WANTED` new ones at a time. Nothing validates the results during the load, so validation is
measured separately at the end. Clients, server and database share one machine, and their CPU times
are reported separately.

`LOAD_HOSTS`, `LOAD_WORKUNITS` and `LOAD_SECONDS` (the length of one measurement window) change the
size of the test.
"""

from __future__ import annotations

import json
import os
import statistics
import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from benchmarks.load.database import Database, database
from benchmarks.load.generator import WINDOWS
from benchmarks.load.sample_job import SampleJob, play
from benchmarks.load.site import Generator, MeasuredSite

HOSTS = int(os.environ.get("LOAD_HOSTS", "1000"))
WORKUNITS = int(os.environ.get("LOAD_WORKUNITS", "100000"))
SECONDS = float(os.environ.get("LOAD_SECONDS", "10"))
WANTED = 4
SHORT_QUEUE = 1_000  # workunits in the short queue
SERIAL_REQUESTS = 200  # consecutive requests that are timed for each queue length
PEAK_CONCURRENCY, WARM_UP_CONCURRENCY = 8, 32
SHARE_OF_PEAK = 0.7  # request rate of the open-loop test, as a share of the peak
VALIDATED = 60  # workunits in the validation test

MIN_RESULT_RATE = 100  # results per second, both sent and reported
MAX_P99 = 500  # milliseconds
MAX_CPU_GROWTH = 1.25  # factor by which a request's CPU time may grow with the long queue
MAX_MEMORY_GROWTH = 10  # megabytes of growth from the peak test to the end

Measurement = dict[str, Any]


def run() -> Iterator[Measurement]:
    job = play()
    yield _measurement("output of three matches of 1200 moves", len(job.output) / 1e3, "kB")
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        store = stack.enter_context(database())
        site = stack.enter_context(MeasuredSite(folder, store.url))
        hosts = site.add_hosts(HOSTS)
        site.add_workunits(SHORT_QUEUE)
        site.serve()
        clients = stack.enter_context(Generator(site, hosts, job.output, wanted=WANTED))
        yield from _Load(site, store, clients).run()
        yield from _validation(site, job, folder)


class _Load:
    """The load measurements on one site.

    Their order matters, because hosts keep their assigned jobs from one measurement to the next.
    """

    def __init__(self, site: MeasuredSite, store: Database, clients: Generator) -> None:
        self._site = site
        self._store = store
        self._clients = clients

    def run(self) -> Iterator[Measurement]:
        yield from self._queues()
        # Give every host work, and make the server start all the threads that it will need.
        self._closed(concurrency=WARM_UP_CONCURRENCY, visits=HOSTS)
        yield from self._peak()
        yield from self._below_peak()

    def _queues(self) -> Iterator[Measurement]:
        """Time single scheduler requests for work, first with a short queue and then a long one."""
        self._closed(concurrency=1, visits=SERIAL_REQUESTS // 4)  # warm-up
        short = self._closed(concurrency=1, visits=SERIAL_REQUESTS)
        self._site.add_workunits(WORKUNITS - SHORT_QUEUE)
        long = self._closed(concurrency=1, visits=SERIAL_REQUESTS)
        for queued, stats in ((SHORT_QUEUE, short), (WORKUNITS, long)):
            median = stats["latency"]["scheduler"]["median"]
            yield _measurement(f"scheduler RPC, {queued} workunits queued", median, "ms")
        growth = (long["web"] + long["database"]) / (short["web"] + short["database"])
        yield _measurement(
            "scheduler CPU time, long queue / short queue", growth, "x", at_most=MAX_CPU_GROWTH
        )

    def _peak(self) -> Iterator[Measurement]:
        stats = self._closed(concurrency=PEAK_CONCURRENCY, seconds=WINDOWS * SECONDS)
        self._rate, self._peak_memory = stats["requests"]["scheduler"], self._site.resident()
        for what in ("sent", "reported"):
            windows = stats[what]
            rate = statistics.median(windows)
            yield _measurement(f"peak: results {what}", rate, "/s", at_least=MIN_RESULT_RATE)
            spread = 100 * (max(windows) - min(windows)) / rate
            yield _measurement(f"peak: results {what}, spread of {WINDOWS} windows", spread, "%")
        for kind, rate in stats["requests"].items():
            yield _measurement(f"peak: {kind} requests", rate, "/s")
        yield from _cores("peak", stats)

    def _below_peak(self) -> Iterator[Measurement]:
        """Measure latency at a fixed request rate below the peak, without waiting for replies."""
        stats = self._measured(
            lambda: self._clients.open(rate=SHARE_OF_PEAK * self._rate, seconds=WINDOWS * SECONDS)
        )
        at = f"{SHARE_OF_PEAK:.0%} of the peak"
        for kind, latency in stats["latency"].items():
            yield _measurement(f"{at}: {kind}, median", latency["median"], "ms")
            yield _measurement(f"{at}: {kind}, p99", latency["p99"], "ms", at_most=MAX_P99)
        yield from _cores(at, stats)
        grown = self._site.resident() - self._peak_memory
        yield _measurement(
            "web server: memory since the peak", grown, "MB", at_most=MAX_MEMORY_GROWTH
        )

    def _closed(self, **options: float) -> dict[str, Any]:
        return self._measured(lambda: self._clients.closed(**options))

    def _measured(self, measure: Callable[[], dict[str, Any]]) -> dict[str, Any]:
        """Run `measure` and add the CPU seconds of the web server and database to its statistics.

        Raises RuntimeError if any simulated client's request failed.
        """
        web, store = self._site.cpu_seconds(), self._store.cpu_seconds()
        stats = measure()
        stats["web"] = self._site.cpu_seconds() - web
        stats["database"] = self._store.cpu_seconds() - store
        if stats["failures"]:
            raise RuntimeError(f"{stats['failures']} visits failed: {stats['errors']}")
        return stats


def _cores(when: str, stats: dict[str, Any]) -> Iterator[Measurement]:
    """Yield the average number of cores used by the web server, the database and the clients."""
    for what, used in (("web server", "web"), ("database", "database"), ("clients", "cpu")):
        yield _measurement(f"{when}: {what}", stats[used] / stats["seconds"], "cores")


def _validation(site: MeasuredSite, job: SampleJob, folder: Path) -> Iterator[Measurement]:
    """Measure how fast the reported results are validated while the site is otherwise idle."""
    spec = folder / "spec.json"
    spec.write_text(json.dumps(job.spec), "utf-8")
    printed = site.run("-m", "benchmarks.load.validation_cli", str(spec), str(VALIDATED))
    stats = json.loads(printed)
    yield _measurement("validation: results", stats["results"] / stats["seconds"], "/s")
    per_core = stats["results"] / stats["cpu"]
    yield _measurement("validation: results per core", per_core, "/s and core")


def _measurement(name: str, value: float, unit: str, **bounds: float) -> Measurement:
    return {"name": name, "value": value, "unit": unit, **bounds}
