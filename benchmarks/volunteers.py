"""The site as a BOINC project under load: a thousand hosts, a hundred thousand queued workunits.

    python -m benchmarks volunteers

Simulated clients speak the real protocol over HTTP to `manage.py web`, a process a core, on a
MariaDB of the benchmark's own: outputs of real size are uploaded, results reported and handed out,
up to `WANTED` in a request. No master runs, so validation queues up; it is measured at the end by
itself. Clients, server and database share the machine: their CPU time is told apart.

LOAD_HOSTS, LOAD_WORKUNITS and LOAD_SECONDS (of a window) make it shorter or longer.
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
from benchmarks.load.played import Played, play
from benchmarks.load.site import Generator, MeasuredSite

HOSTS = int(os.environ.get("LOAD_HOSTS", "1000"))
WORKUNITS = int(os.environ.get("LOAD_WORKUNITS", "100000"))
SECONDS = float(os.environ.get("LOAD_SECONDS", "10"))
WANTED = 4
FEW = 1_000  # workunits in the short queue
ALONE = 200  # requests in a row by which the queues are compared
SIDE_BY_SIDE, CROWD = 8, 32
SHARE = 0.7  # of the peak
VALIDATED = 60  # workunits

BOTH_WAYS = 100  # results a second
P99 = 500  # milliseconds
GROWTH = 1.25  # of a request's CPU time from the short queue to the long one
MEMORY = 10  # megabytes from the first peak to the end

Measurement = dict[str, Any]


def run() -> Iterator[Measurement]:
    """Measurements with the bounds that the project promises."""
    played = play()
    yield _found("output of three matches of 1200 moves", len(played.output) / 1e3, "kB")
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        store = stack.enter_context(database())
        site = stack.enter_context(MeasuredSite(folder, store.url))
        hosts = site.add_hosts(HOSTS)
        site.add_workunits(FEW)
        site.serve()
        clients = stack.enter_context(Generator(site, hosts, played.output, wanted=WANTED))
        yield from _Load(site, store, clients).run()
        yield from _validation(site, played, folder)


class _Load:
    """The measurements on one site, in their order: each leaves to the next what hosts hold."""

    def __init__(self, site: MeasuredSite, store: Database, clients: Generator) -> None:
        self._site = site
        self._store = store
        self._clients = clients

    def run(self) -> Iterator[Measurement]:
        yield from self._queues()
        # Now every host gets work, and the server all the threads that it will need.
        self._closed(side_by_side=CROWD, visits=HOSTS)
        yield from self._peak()
        yield from self._below_peak()

    def _queues(self) -> Iterator[Measurement]:
        """A request that gets work, one at a time, with a short queue and with a long one."""
        self._closed(side_by_side=1, visits=ALONE // 4)  # the first ones find nothing prepared
        short = self._closed(side_by_side=1, visits=ALONE)
        self._site.add_workunits(WORKUNITS - FEW)
        long = self._closed(side_by_side=1, visits=ALONE)
        for queued, figures in ((FEW, short), (WORKUNITS, long)):
            median = figures["latency"]["scheduler"]["median"]
            yield _found(f"scheduler RPC, {queued} workunits queued", median, "ms")
        growth = (long["web"] + long["database"]) / (short["web"] + short["database"])
        yield _found("scheduler CPU time, long queue / short queue", growth, "x", at_most=GROWTH)

    def _peak(self) -> Iterator[Measurement]:
        figures = self._closed(side_by_side=SIDE_BY_SIDE, seconds=WINDOWS * SECONDS)
        self._rate, self._held = figures["requests"]["scheduler"], self._site.resident()
        for what in ("sent", "reported"):
            windows = figures[what]
            rate = statistics.median(windows)
            yield _found(f"peak: results {what}", rate, "/s", at_least=BOTH_WAYS)
            spread = 100 * (max(windows) - min(windows)) / rate
            yield _found(f"peak: results {what}, spread of {WINDOWS} windows", spread, "%")
        for kind, rate in figures["requests"].items():
            yield _found(f"peak: {kind} requests", rate, "/s")
        yield from _cores("peak", figures)

    def _below_peak(self) -> Iterator[Measurement]:
        """At a rate that does not wait for answers."""
        figures = self._measured(
            lambda: self._clients.open(rate=SHARE * self._rate, seconds=WINDOWS * SECONDS)
        )
        at = f"{SHARE:.0%} of the peak"
        for kind, latency in figures["latency"].items():
            yield _found(f"{at}: {kind}, median", latency["median"], "ms")
            yield _found(f"{at}: {kind}, p99", latency["p99"], "ms", at_most=P99)
        yield from _cores(at, figures)
        grown = self._site.resident() - self._held
        yield _found("web server: memory since the peak", grown, "MB", at_most=MEMORY)

    def _closed(self, **order: float) -> dict[str, Any]:
        return self._measured(lambda: self._clients.closed(**order))

    def _measured(self, measure: Callable[[], dict[str, Any]]) -> dict[str, Any]:
        """Figures of the clients, with the CPU seconds of the others; RuntimeError on failures."""
        web, store = self._site.cpu_seconds(), self._store.cpu_seconds()
        figures = measure()
        figures["web"] = self._site.cpu_seconds() - web
        figures["database"] = self._store.cpu_seconds() - store
        if figures["failures"]:
            raise RuntimeError(f"{figures['failures']} visits failed: {figures['errors']}")
        return figures


def _cores(when: str, figures: dict[str, Any]) -> Iterator[Measurement]:
    """How many cores each part kept busy."""
    for what, used in (("web server", "web"), ("database", "database"), ("clients", "cpu")):
        yield _found(f"{when}: {what}", figures[used] / figures["seconds"], "cores")


def _validation(site: MeasuredSite, played: Played, folder: Path) -> Iterator[Measurement]:
    """What the daemon and its judge confirm of what was reported, when nothing else happens."""
    spec = folder / "spec.json"
    spec.write_text(json.dumps(played.spec), "utf-8")
    printed = site.run("-m", "benchmarks.load.validating", str(spec), str(VALIDATED))
    figures = json.loads(printed)
    yield _found("validation: results", figures["results"] / figures["seconds"], "/s")
    per_core = figures["results"] / figures["cpu"]
    yield _found("validation: results per core", per_core, "/s and core")


def _found(name: str, value: float, unit: str, **bounds: float) -> Measurement:
    return {"name": name, "value": value, "unit": unit, **bounds}
