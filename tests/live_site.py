"""A complete site for tests, with real processes, a private `var/` folder and a free port.

Tests read the site's SQLite database directly, in read-only mode. They can therefore wait for a
state without sending requests to the processes under test.
"""

from __future__ import annotations

import os
import re
import signal
import socket
import sqlite3
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from tests.migrated_db import copy_migrated_db, open_first_course
from tests.subprocesses import WAIT_TIMEOUT, Service, await_true, command_of

ROOT = Path(__file__).resolve().parents[1]
# gunicorn and Celery rename their processes if setproctitle is installed, as after `make mutants`.
_COMMANDS = {
    "web": re.compile("gunicorn"),
    "worker": re.compile(r"manage\.py worker\b|celeryd"),
    "master": re.compile(r"manage\.py master\b"),
}


def free_port() -> int:
    """Reserve a free port until this process exits, and return the port number.

    The operating system does not assign the port to anything else. Servers that set `SO_REUSEADDR`
    can bind to it any number of times.
    """
    probe = socket.socket()
    probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    probe.bind(("127.0.0.1", 0))
    port = int(probe.getsockname()[1])
    probe.detach()  # the socket stays bound but does not listen
    return port


def is_listening(port: int) -> bool:
    """Return True if a server accepts connections on this port of 127.0.0.1."""
    try:
        socket.create_connection(("127.0.0.1", port), timeout=1).close()
    except OSError:
        return False
    return True


class Site(Service):
    """A site that runs under `manage.py up` and stores its data in `folder`.

    On SQLite, its course is open.
    """

    end_signal = signal.SIGINT

    def __init__(self, folder: Path, **environment: str) -> None:
        self.var = folder / "var"
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self._log = folder / "site.log"
        self._environment = {
            **{k: v for k, v in os.environ.items() if k != "DATABASE_URL"},
            "VAR_DIR": str(self.var),
            **environment,
        }
        if not environment.get("DATABASE_URL"):
            copy_migrated_db(self.var)
            open_first_course(self.var)

    def run(self, *arguments: str) -> str:
        """Run Python with `arguments` in this site's environment, and return its
        standard output.
        """
        done = subprocess.run(
            [sys.executable, *arguments],
            cwd=ROOT,
            env=self._environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
        )
        assert done.returncode == 0, f"{arguments}:\n{done.stdout}{done.stderr}"
        return done.stdout

    def start(self, **environment: str) -> None:
        """Start the site and wait until it accepts connections.

        Variables in `environment` apply to this start and to all later starts and commands.
        """
        self._environment |= environment
        with self._log.open("ab") as log:
            self._process = subprocess.Popen(
                [sys.executable, "-u", "manage.py", "up", "--port", str(self.port)],
                cwd=ROOT,
                env=self._environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        try:
            self.wait_for(self._answers, "the site answers")
        except BaseException:
            self.kill()
            raise

    def log(self) -> str:
        return self._log.read_text("utf-8", "replace")

    def _answers(self) -> bool:
        return is_listening(self.port)

    def wait_for(
        self, condition: Callable[[], Any], what: str, limit: float = 3 * WAIT_TIMEOUT
    ) -> Any:
        """Wait until `condition` returns a true value, and return that value.

        Fail immediately if the site exits, or otherwise after `limit` seconds.
        """
        assert self._process is not None
        return await_true(condition, what, self._process, log=self.log, limit=limit)

    def rows(self, query: str, *values: object) -> list[tuple[Any, ...]]:
        """Run a query on the site's database and return the rows, or `[]` if the table
        is missing.
        """
        path = self.var / "site.sqlite3"
        if not path.exists():
            return []
        connection = sqlite3.connect(f"file:{path}?mode=ro", uri=True, timeout=30)
        try:
            return connection.execute(query, values).fetchall()
        except sqlite3.OperationalError as error:
            if "no such table" in str(error):
                return []
            raise
        finally:
            connection.close()

    def value(self, query: str, *values: object) -> Any:
        """Run a query and return the first value of the first row, or None if there are no rows."""
        found = self.rows(query, *values)
        return found[0][0] if found else None

    def process(self, name: str) -> int:
        """Wait for the site's "web", "worker" or "master" process to start, and return its PID."""

        def find_pid() -> int | None:
            children = direct_children(self.pid)
            return next((pid for pid in children if _COMMANDS[name].search(command_of(pid))), None)

        return int(self.wait_for(find_pid, f"{name} runs"))


def direct_children(pid: int) -> list[int]:
    """Return the PIDs of a process's running children, oldest first."""
    task = Path(f"/proc/{pid}/task")
    found: set[int] = set()
    try:
        for thread in task.iterdir():
            found.update(map(int, (thread / "children").read_text().split()))
    except FileNotFoundError, ProcessLookupError:
        pass
    return sorted(found)
