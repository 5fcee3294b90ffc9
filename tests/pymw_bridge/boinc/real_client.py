"""Run a real BOINC client in a test.

The client has its own folder and socket, connects only to the loopback interface, and is stopped at
the end of the `with` block:

    with RealClient(folder) as client:
        client.attach(url, key)
        client.wait_for(lambda: client.tasks(), "it has a task")
"""

from __future__ import annotations

import re
import socket
import subprocess
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from tests.subprocesses import WAIT_TIMEOUT, Service, await_true, find_program
from tournament.processes import boinc_client

_LOG_FLAGS = ("work_fetch_debug", "sched_op_debug")
_PREFERENCES = {
    "leave_apps_in_memory": "0",  # so that a suspended task receives <quit/>
    "disk_interval": "1",  # seconds between checkpoints
}
_FIELD = re.compile(r"^ {3}(\w[\w ]*): ?(.*)$", re.MULTILINE)


@dataclass(frozen=True)
class Task:
    """A task as listed by `boinccmd --get_tasks`. `fields` contains all of the printed fields."""

    name: str
    state: str
    active: str
    fraction_done: float
    fields: Mapping[str, str]


class RealClient(Service):
    """A real BOINC client whose data directory is `folder`, which may contain earlier state.

    `cpus` is the number of tasks that run at once. `options` are added to cc_config.xml, and
    `preferences` to global_prefs_override.xml.
    """

    def __init__(
        self,
        folder: Path,
        *,
        cpus: int = 1,
        options: Mapping[str, str] | None = None,
        preferences: Mapping[str, str] | None = None,
    ) -> None:
        self.folder = folder
        boinc_client.configure(
            folder,
            cpus=cpus,
            proxy_port=_refusing_port(),
            options=options,
            preferences={**_PREFERENCES, **(preferences or {})},
            log_flags=_LOG_FLAGS,
        )

    def start(self) -> None:
        """Start the client and wait until it accepts commands."""
        program = find_program("boinc", "boinc-client")
        self._process = boinc_client.start(program, self.folder)
        try:
            self.wait_for(self._answers, "the client takes commands")
        except BaseException:
            self.kill()
            raise

    # Commands.

    def command(self, *args: str) -> str:
        """Run `boinccmd` and return its output. Fail the test if the command fails."""
        done = self._boinccmd(*args)
        assert done.returncode == 0, f"{args}: {done.stdout}{done.stderr}\n{self.log()}"
        return done.stdout

    def attach(self, url: str, key: str) -> None:
        """Attach to a project with an account key."""
        self.command("--project_attach", url, key)

    def update(self, url: str) -> None:
        """Make the client contact the project now, ignoring any delay that the project
        requested.
        """
        self.command("--project", url, "update")

    def project(self, url: str, operation: str) -> None:
        """Apply a project operation, such as reset, detach, suspend, resume or nomorework."""
        self.command("--project", url, operation)

    def task(self, url: str, name: str, operation: str) -> None:
        """Suspend, resume or abort the task `name`, depending on `operation`."""
        self.command("--task", url, name, operation)

    # Status queries.

    def tasks(self) -> list[Task]:
        """Return the client's tasks, including their progress."""
        _, *entries = re.split(r"^\d+\) -+$", self.command("--get_tasks"), flags=re.MULTILINE)
        return [_task(dict(_FIELD.findall(entry))) for entry in entries]

    def state(self) -> str:
        """Return the client's full state, as printed by `boinccmd --get_state`."""
        return self.command("--get_state")

    def messages(self) -> str:
        """Return the client's message log."""
        return self.command("--get_messages")

    def log(self) -> str:
        """Return all client output since the folder was created, for diagnosing a failed test."""
        return (self.folder / boinc_client.LOG_NAME).read_text("utf-8", "replace")

    def wait_for(
        self, condition: Callable[[], Any], what: str, limit: float = 4 * WAIT_TIMEOUT
    ) -> Any:
        """Wait until `condition()` is true and return its value. Fail at once if the
        client exits.
        """
        assert self._process is not None
        return await_true(condition, what, self._process, log=self.log, limit=limit)

    def _answers(self) -> bool:
        return self._boinccmd("--client_version").returncode == 0

    def _boinccmd(self, *args: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [find_program("boinccmd", "boinc-client"), "--unix_domain", *args],
            cwd=self.folder,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=WAIT_TIMEOUT,
        )


@cache
def _refusing_port() -> int:
    """Return a loopback port that refuses connections for as long as this process runs."""
    reserved = socket.socket()
    reserved.bind(("127.0.0.1", 0))
    port: int = reserved.getsockname()[1]
    reserved.detach()
    return port


def _task(fields: dict[str, str]) -> Task:
    return Task(
        name=fields["name"],
        state=fields["state"],
        active=fields.get("active_task_state", ""),
        fraction_done=float(fields.get("fraction done", "0")),
        fields=fields,
    )
