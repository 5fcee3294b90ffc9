"""Matches by real BOINC clients on this machine, against the interface multicore.

    python -m benchmarks volunteers_clients

A site as `manage.py up` runs it, on a MariaDB of the benchmark's own, and Debian's clients with one
core each; all share this machine. First: how long until a new volunteer's first result is
acknowledged, and what that time consists of; then the same of a computer that has the image's code.
Then matches a minute with so many clients, whose hosts are believed alone (so that each match is
played once) and have that code, each right before the same tournament by multicore.
CLIENTS="1 4" measures other numbers of clients. CPU seconds do not depend on what else runs here.
"""

from __future__ import annotations

import os
import resource
import shutil
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from benchmarks.load.processes import cpu_seconds
from pacman_engine.runtime import current_image
from tests import mariadb
from tests.packaging.native_worker import native_worker
from tests.pymw_bridge.boinc.real_client import RealClient
from tests.system.volunteers.computers import project_folder
from tests.system.volunteers.project import ProjectSite
from tests.system.volunteers.visitor import Visitor

NUMBERS = "1 4 16"
TEAMS = (
    ("bob", "Night Owls", "greedy"),
    ("eve", "Early Birds", "wanderer"),
    ("kim", "Late Risers", "baseline"),
    ("lee", "Day Dreamers", "greedy"),
)
LENGTH = 1200
JOBS, MATCHES = 6, 3  # of a round, of a job
ROUNDS_ALONE, ROUNDS = 5, 10  # for one client, for several
PATIENCE = 900.0
CODE = "pymw_code"  # where the worker keeps the code of images, in the folder of the project
STEPS = (
    ("attach to the first job's start", "Starting task"),
    ("… to its end", "Computation for task"),
    ("… to its result acknowledged", "got ack for task"),
)

Measurement = dict[str, Any]


def run() -> Iterator[Measurement]:
    """Measurements without bounds: they are those of one machine."""
    numbers = _numbers(os.environ.get("CLIENTS", NUMBERS))
    os.environ["IMAGES_DIR"] = str(current_image().path.parent)
    with tempfile.TemporaryDirectory() as folder:
        worker, code = Path(folder) / "worker", Path(folder) / CODE
        native_worker(worker)
        yield from _first_results(worker, code)
        for number in numbers:
            yield from _rates(worker, code, number)


def _numbers(text: str) -> list[int]:
    words = text.split()
    if not words or not all(word.isascii() and word.isdigit() and int(word) for word in words):
        sys.exit(f'CLIENTS must be numbers such as "{NUMBERS}", not "{text}".')
    return [int(word) for word in words]


def _first_results(worker: Path, code: Path) -> Iterator[Measurement]:
    """Of a computer that never played, whose code is kept, and of one that has this code."""
    with _Site(worker, rounds=1) as bench:
        bench.site.start_cup(LENGTH, "volunteers")
        for key, computer in zip(bench.keys, ("new computer", "with code"), strict=True):
            client = bench.client(computer.replace(" ", "-"))
            began = time.monotonic()
            bench.attach(client, key, code)
            for step, line in STEPS:
                _await_line(client, line)
                yield _found(f"{computer}: {step}", time.monotonic() - began, "s")
            host = bench.site.host_of(key)
            query = "SELECT cpu_time FROM volunteers_result WHERE host_id = %s AND received > 0"
            used = bench.site.value(f"{query} ORDER BY received", host)
            yield _found(f"{computer}: CPU of the first job", used, "s")
            if not code.exists():
                shutil.copytree(project_folder(client, bench.site.project) / CODE, code)


def _await_line(client: RealClient, line: str) -> None:
    client.wait_for(lambda: line in client.log(), line, PATIENCE)


def _rates(worker: Path, code: Path, number: int) -> Iterator[Measurement]:
    rounds = ROUNDS_ALONE if number == 1 else ROUNDS
    clients = "1 client" if number == 1 else f"{number} clients"
    with _Site(worker, rounds=rounds) as bench:
        rate, computers, site = bench.by_clients(number, code)
        yield _found(f"matches, {clients}", rate, "/min")
        yield _found(f"{clients}: CPU of their computers", computers, "s/match")
        yield _found(f"{clients}: CPU of the site", site, "s/match")
        here, used = bench.by_multicore()
        yield _found("matches, interface multicore", here, "/min")
        yield _found("multicore: CPU", used, "s/match")
        yield _found(f"{clients} / multicore", 100 * rate / here, "%")


class _Site:
    """A site with teams that are ready, and two volunteers with account keys."""

    def __init__(self, worker: Path, *, rounds: int) -> None:
        self._worker = worker
        self._rounds = rounds
        self._stack = ExitStack()

    def __enter__(self) -> _Site:
        self._folder = Path(self._stack.enter_context(tempfile.TemporaryDirectory()))
        database = self._stack.enter_context(mariadb.server())
        self.site = ProjectSite(self._folder, database, VOLUNTEER_REPLAY_PERCENT="0")
        self._stack.enter_context(self.site)
        self.site.publish(self._worker)
        ada = self.site.people()
        Visitor(self.site.url).sign_up("lee")
        self.site.enter(*TEAMS)
        self.keys = [self.site.volunteer(ada, name)[0] for name in ("vera", "victor")]
        return self

    def __exit__(self, *error: object) -> None:
        self._stack.close()

    def client(self, name: str) -> RealClient:
        return self._stack.enter_context(RealClient(self._folder / name))

    def attach(self, client: RealClient, key: str, code: Path) -> None:
        """Attach a computer that has this code of images, if there is any."""
        client.attach(self.site.project, key)
        folder = project_folder(client, self.site.project)
        if code.exists():
            client.wait_for(folder.is_dir, "the project has a folder")
            shutil.copytree(code, folder / CODE, copy_function=os.link)

    def by_clients(self, number: int, code: Path) -> tuple[float, float, float]:
        """Matches a minute, from the start of a tournament to its end; CPU seconds a match of the
        clients' computers and of the site."""
        clients = [self.client(f"client-{place}") for place in range(number)]
        for client in clients:
            self.attach(client, self.keys[0], code)
        known = "SELECT COUNT(*) FROM volunteers_host WHERE user_id IS NOT NULL"
        clients[0].wait_for(lambda: self.site.value(known) == number, "all have called", PATIENCE)
        self.site.execute("UPDATE volunteers_host SET trusted = 1, consecutive_valid = 1000000")
        pids = [client.pid for client in clients]
        before, before_site = _cpu(*pids), _cpu(self.site.pid)
        began = time.monotonic()
        self.site.start_cup(LENGTH, "trusted", self._rounds)
        clients[0].wait_for(self.site.is_finished, "the tournament is finished", PATIENCE)
        rate = self._a_minute(time.monotonic() - began)
        computers, site = _cpu(*pids) - before, _cpu(self.site.pid) - before_site
        return rate, computers / self._matches, site / self._matches

    def by_multicore(self) -> tuple[float, float]:
        """Matches a minute of the same tournament by the interface multicore; CPU seconds each."""
        began, before = time.monotonic(), _cpu_of_children()
        self.site.played_here()
        rate = self._a_minute(time.monotonic() - began)
        return rate, (_cpu_of_children() - before) / self._matches

    @property
    def _matches(self) -> int:
        return self._rounds * JOBS * MATCHES

    def _a_minute(self, seconds: float) -> float:
        return 60 * self._matches / seconds


def _cpu(*pids: int) -> float:
    return sum(cpu_seconds(pid, ended=True) for pid in pids)


def _cpu_of_children() -> float:
    """Of those that have ended."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def _found(name: str, value: float, unit: str) -> Measurement:
    return {"name": name, "value": value, "unit": unit}
