"""Benchmark that compares real BOINC clients with the server's own `multicore` process pool.

    python -m benchmarks volunteers_clients

The site runs as with `manage.py up`, on a temporary MariaDB. Debian's BOINC clients run on the same
machine, with one core each.

The first part times each step until a new volunteer's first result is acknowledged. It is repeated
for a computer that already has the sandbox's runtime image compiled.

The second part measures matches per minute for several numbers of clients. These clients have the
compiled image. They are also marked as trusted, so each match is played only once. After each run,
the same tournament is played with `multicore`.

Set `CLIENTS="1 4"` to choose the numbers of clients. The CPU seconds do not depend on other load on
the machine.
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

from benchmarks.load.process_usage import cpu_seconds
from pacman_engine.runtime import current_image
from tests import mariadb
from tests.packaging.native_worker import native_worker
from tests.pymw_bridge.boinc.real_client import RealClient
from tests.system.volunteers.client_helpers import project_folder
from tests.system.volunteers.project_site import ProjectSite
from tests.system.volunteers.visitor import Visitor

DEFAULT_CLIENT_COUNTS = "1 4 16"
TEAMS = (
    ("bob", "Night Owls", "greedy"),
    ("eve", "Early Birds", "wanderer"),
    ("kim", "Late Risers", "baseline"),
    ("lee", "Day Dreamers", "greedy"),
)
LENGTH = 1200
JOBS, MATCHES = 6, 3  # jobs per round, matches per job
SINGLE_CLIENT_ROUNDS, ROUNDS = 5, 10  # rounds with one client, and with several
TIMEOUT = 900.0
CODE_FOLDER = "pymw_code"  # the volunteer app's cache of compiled images, in the project folder
STEPS = (
    ("attach to the first job's start", "Starting task"),
    ("… to its end", "Computation for task"),
    ("… to its result acknowledged", "got ack for task"),
)

Measurement = dict[str, Any]


def run() -> Iterator[Measurement]:
    """Yield the measurements. They have no targets, because they depend on the machine."""
    numbers = _parse_counts(os.environ.get("CLIENTS", DEFAULT_CLIENT_COUNTS))
    os.environ["IMAGES_DIR"] = str(current_image().path.parent)
    with tempfile.TemporaryDirectory() as folder:
        worker, code = Path(folder) / "worker", Path(folder) / CODE_FOLDER
        native_worker(worker)
        yield from _first_results(worker, code)
        for number in numbers:
            yield from _rates(worker, code, number)


def _parse_counts(text: str) -> list[int]:
    words = text.split()
    if not words or not all(word.isascii() and word.isdigit() and int(word) for word in words):
        sys.exit(f'CLIENTS must be numbers such as "{DEFAULT_CLIENT_COUNTS}", not "{text}".')
    return [int(word) for word in words]


def _first_results(worker: Path, code: Path) -> Iterator[Measurement]:
    """Time the first result of a new computer, and of one that has the compiled runtime image.

    The machine code that the first computer compiles is copied to the folder `code`.
    """
    with _Site(worker, rounds=1) as bench:
        bench.site.start_tournament(LENGTH, "volunteers")
        for key, computer in zip(bench.keys, ("new computer", "with code"), strict=True):
            client = bench.client(computer.replace(" ", "-"))
            began = time.monotonic()
            bench.attach(client, key, code)
            for step, line in STEPS:
                _await_line(client, line)
                yield _measurement(f"{computer}: {step}", time.monotonic() - began, "s")
            host = bench.site.host_of(key)
            query = "SELECT cpu_time FROM volunteers_result WHERE host_id = %s AND received > 0"
            used = bench.site.value(f"{query} ORDER BY received", host)
            yield _measurement(f"{computer}: CPU of the first job", used, "s")
            if not code.exists():
                shutil.copytree(project_folder(client, bench.site.project) / CODE_FOLDER, code)


def _await_line(client: RealClient, line: str) -> None:
    client.wait_for(lambda: line in client.log(), line, TIMEOUT)


def _rates(worker: Path, code: Path, number: int) -> Iterator[Measurement]:
    rounds = SINGLE_CLIENT_ROUNDS if number == 1 else ROUNDS
    clients = "1 client" if number == 1 else f"{number} clients"
    with _Site(worker, rounds=rounds) as bench:
        rate, computers, site = bench.by_clients(number, code)
        yield _measurement(f"matches, {clients}", rate, "/min")
        yield _measurement(f"{clients}: CPU of their computers", computers, "s/match")
        yield _measurement(f"{clients}: CPU of the site", site, "s/match")
        multicore_rate, used = bench.by_multicore()
        yield _measurement("matches, interface multicore", multicore_rate, "/min")
        yield _measurement("multicore: CPU", used, "s/match")
        yield _measurement(f"{clients} / multicore", 100 * rate / multicore_rate, "%")


class _Site:
    """A running site with submitted teams and two volunteers who have account keys."""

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
        """Attach a BOINC client to the project, with any compiled runtime images in the folder
        `code`.
        """
        client.attach(self.site.project, key)
        folder = project_folder(client, self.site.project)
        if code.exists():
            client.wait_for(folder.is_dir, "the project has a folder")
            shutil.copytree(code, folder / CODE_FOLDER, copy_function=os.link)

    def by_clients(self, number: int, code: Path) -> tuple[float, float, float]:
        """Play a tournament on `number` BOINC clients.

        Return the matches per minute from start to finish, the clients' CPU seconds per match, and
        the site's CPU seconds per match.
        """
        clients = [self.client(f"client-{index}") for index in range(number)]
        for client in clients:
            self.attach(client, self.keys[0], code)
        known = "SELECT COUNT(*) FROM volunteers_host WHERE user_id IS NOT NULL"
        clients[0].wait_for(lambda: self.site.value(known) == number, "all have called", TIMEOUT)
        self.site.execute("UPDATE volunteers_host SET trusted = 1, consecutive_valid = 1000000")
        pids = [client.pid for client in clients]
        before, before_site = _cpu(*pids), _cpu(self.site.pid)
        began = time.monotonic()
        self.site.start_tournament(LENGTH, "trusted", self._rounds)
        clients[0].wait_for(self.site.is_finished, "the tournament is finished", TIMEOUT)
        rate = self._matches_per_minute(time.monotonic() - began)
        computers, site = _cpu(*pids) - before, _cpu(self.site.pid) - before_site
        return rate, computers / self._matches, site / self._matches

    def by_multicore(self) -> tuple[float, float]:
        """Play a tournament on the server's own cores, with the `multicore` PyMW interface.

        Return the matches per minute and the CPU seconds per match.
        """
        began, before = time.monotonic(), _cpu_of_children()
        self.site.local_evidence()
        rate = self._matches_per_minute(time.monotonic() - began)
        return rate, (_cpu_of_children() - before) / self._matches

    @property
    def _matches(self) -> int:
        return self._rounds * JOBS * MATCHES

    def _matches_per_minute(self, seconds: float) -> float:
        return 60 * self._matches / seconds


def _cpu(*pids: int) -> float:
    return sum(cpu_seconds(pid, ended=True) for pid in pids)


def _cpu_of_children() -> float:
    """Return the CPU seconds used by child processes that have exited."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def _measurement(name: str, value: float, unit: str) -> Measurement:
    return {"name": name, "value": value, "unit": unit}
