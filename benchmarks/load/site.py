"""The processes of a load test: the site's production web server and the load generator."""

from __future__ import annotations

import base64
import json
import os
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path
from types import TracebackType
from typing import Any

from benchmarks.load.process_usage import cpu_seconds, resident
from pymw_bridge.interpreter.cpus import usable_cpus
from tournament.processes import subprocesses

__all__ = ["Generator", "MeasuredSite"]

ROOT = Path(__file__).resolve().parents[2]
START_TIMEOUT = 300.0
_POLL_INTERVAL = 0.05


class MeasuredSite:
    """Context manager for a site with a fresh database, served by `manage.py web`.

    All its processes are stopped on exit. `database` is a `DATABASE_URL`, or "" for SQLite in
    `folder`. `WEB_PROCESSES` sets the number of server processes. With a database URL it defaults
    to one per core, as the documentation advises for sites with many volunteers.
    """

    def __init__(self, folder: Path, database: str = "") -> None:
        self._port = _free_port()
        self._log = folder / "web.log"
        self.environment = {
            "WEB_PROCESSES": str(usable_cpus()) if database else "1",
            **{name: value for name, value in os.environ.items() if name != "DATABASE_URL"},
            "VAR_DIR": str(folder / "var"),
            "SITE_URL": f"http://127.0.0.1:{self._port}",
            "LOG_LEVEL": "warning",
            **({"DATABASE_URL": database} if database else {}),
        }
        self._exits = ExitStack()
        self._web: subprocess.Popen[bytes] | None = None

    def __enter__(self) -> MeasuredSite:
        self.run("manage.py", "migrate", "--verbosity", "0")
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, _: TracebackType | None
    ) -> None:
        self._exits.close()

    @property
    def port(self) -> int:
        return self._port

    @property
    def scheduler_url(self) -> str:
        return f"{self.environment['SITE_URL']}/boinc/scheduler"

    @property
    def pid(self) -> int:
        """The ID of the web server's parent process."""
        if self._web is None:
            raise RuntimeError("nothing is served yet")
        return self._web.pid

    def run(self, *arguments: str) -> str:
        """Run Python with `arguments` in this site's environment and return its standard output."""
        done = subprocess.run(
            [sys.executable, *arguments],
            cwd=ROOT,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
        )
        if done.returncode:
            raise RuntimeError(f"{' '.join(arguments)} failed:\n{done.stdout}{done.stderr}")
        return done.stdout

    def add_hosts(self, number: int) -> list[tuple[int, str]]:
        """Register `number` hosts and return their (host ID, account key) pairs."""
        return [(n, key) for n, key in json.loads(self._fill("hosts", number))]

    def add_workunits(self, number: int) -> None:
        """Add `number` workunits to the queue."""
        self._fill("workunits", number)

    def serve(self) -> None:
        """Start the web server and wait until it accepts connections."""
        log = self._exits.enter_context(self._log.open("ab"))
        command = [sys.executable, "manage.py", "web", "--port", str(self._port)]
        self._web = subprocesses.start(
            command, environment=self.environment, cwd=ROOT, stdout=log, stderr=log
        )
        self._exits.callback(_stop, self._web)
        self._wait_until_listening(self._web)

    def log(self) -> str:
        """Return the web server's log."""
        return self._log.read_text("utf-8", "replace")

    def cpu_seconds(self) -> float:
        """Return the CPU seconds that the web server's processes have used."""
        return cpu_seconds(self.pid)

    def resident(self) -> float:
        """Return the resident memory of the web server's processes in megabytes."""
        return resident(self.pid)

    def _fill(self, what: str, number: int) -> str:
        return self.run("-m", "benchmarks.load.seed_project", what, str(number))

    def _wait_until_listening(self, web: subprocess.Popen[bytes]) -> None:
        end = time.monotonic() + START_TIMEOUT
        while time.monotonic() < end:
            try:
                socket.create_connection(("127.0.0.1", self._port), timeout=1).close()
                return
            except OSError:
                pass
            try:
                web.wait(_POLL_INTERVAL)
            except subprocess.TimeoutExpired:
                continue
            break
        raise RuntimeError(f"the web server does not answer:\n{self.log()[-4000:]}")


class Generator:
    """Context manager that starts the load generator process and kills it on exit."""

    def __init__(
        self, site: MeasuredSite, hosts: list[tuple[int, str]], output: bytes, *, wanted: int
    ) -> None:
        self._project = {
            "scheduler_url": site.scheduler_url,
            "hosts": hosts,
            "output": base64.b64encode(output).decode("ascii"),
            "wanted": wanted,
        }

    def __enter__(self) -> Generator:
        self._process = subprocess.Popen(
            [sys.executable, "-m", "benchmarks.load.generator"],
            cwd=ROOT,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        self._send(self._project)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, _: TracebackType | None
    ) -> None:
        self._process.kill()
        self._process.communicate()

    def closed(self, **order: float) -> dict[str, Any]:
        """Run clients as fast as the server replies (`Traffic.closed`), and return statistics."""
        return self._measure({"loop": "closed", **order})

    def open(self, **order: float) -> dict[str, Any]:
        """Run clients at a fixed average rate (`Traffic.open`), and return statistics."""
        return self._measure({"loop": "open", **order})

    def _measure(self, options: Mapping[str, Any]) -> dict[str, Any]:
        self._send(options)
        line = self._process.stdout.readline() if self._process.stdout else ""
        if not line:
            raise RuntimeError("the generator died")
        stats: dict[str, Any] = json.loads(line)
        return stats

    def _send(self, message: Mapping[str, Any]) -> None:
        if self._process.stdin is None:
            raise RuntimeError("the generator is not listening")
        self._process.stdin.write(f"{json.dumps(message)}\n")
        self._process.stdin.flush()


def _free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


def _stop(web: subprocess.Popen[bytes]) -> None:
    subprocesses.signal_group(web, signal.SIGTERM)
    try:
        web.wait(20)
    except subprocess.TimeoutExpired:
        subprocesses.signal_group(web, signal.SIGKILL)
        web.wait()
