"""A whole site of the tests' own: real processes, a private var/, a free port.

The site's database is read directly (SQLite, read only), so that a test can wait for what it
needs to see without asking the processes under test.
"""

from __future__ import annotations

import os
import signal
import socket
import sqlite3
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from tests.migrated_db import give_tables
from tests.subprocesses import LIMIT, Service, await_true, command_of

ROOT = Path(__file__).resolve().parents[1]


def free_port() -> int:
    """A port that the system gives to nobody else until this process ends.

    Servers, which bind with SO_REUSEADDR, can have it, as often as they like.
    """
    probe = socket.socket()
    probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    probe.bind(("127.0.0.1", 0))
    port = int(probe.getsockname()[1])
    probe.detach()  # it stays open, but nobody listens
    return port


def answers(port: int) -> bool:
    """Whether somebody listens on this port of 127.0.0.1."""
    try:
        socket.create_connection(("127.0.0.1", port), timeout=1).close()
    except OSError:
        return False
    return True


class Site(Service):
    """`manage.py up` with its data under `folder`."""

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
            give_tables(self.var)

    def run(self, *arguments: str) -> str:
        """Run a Python command for this site; its output."""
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
        """Start it and wait until it answers; with other settings from now on if they are given."""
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
        return answers(self.port)

    def wait_for(self, condition: Callable[[], Any], what: str, limit: float = 3 * LIMIT) -> Any:
        """Wait until the condition is true; its value. Ends at once if the site does."""
        assert self._process is not None
        return await_true(condition, what, self._process, log=self.log, limit=limit)

    def rows(self, query: str, *values: object) -> list[tuple[Any, ...]]:
        """What a query finds in the site's database; nothing while there are no tables yet."""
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
        """The first value of the first row, or None."""
        found = self.rows(query, *values)
        return found[0][0] if found else None

    def process(self, name: str) -> int:
        """The pid of web, worker or master, as soon as it runs."""
        words = {"web": "gunicorn", "worker": " worker ", "master": " master "}[name]

        def look() -> int | None:
            children = direct_children(self.pid)
            return next((pid for pid in children if words in f"{command_of(pid)} "), None)

        return int(self.wait_for(look, f"{name} runs"))


def direct_children(pid: int) -> list[int]:
    """The living children of a process, the oldest first."""
    task = Path(f"/proc/{pid}/task")
    found: set[int] = set()
    try:
        for thread in task.iterdir():
            found.update(map(int, (thread / "children").read_text().split()))
    except (FileNotFoundError, ProcessLookupError):
        pass
    return sorted(found)
