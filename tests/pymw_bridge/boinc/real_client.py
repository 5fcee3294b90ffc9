"""Run a real BOINC client in a test.

The client has its own folder and socket, connects only to the loopback interface, and is stopped at
the end of the `with` block:

    with RealClient(folder) as client:
        client.attach(url, key)
        client.wait_for(lambda: client.tasks(), "it has a task")
"""

from __future__ import annotations

import re
import subprocess
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.subprocesses import WAIT_TIMEOUT, Service, await_true, find_program
from tournament.processes import subprocesses

# Requests to any other machine go to a proxy that does not exist.
_OPTIONS = {
    "allow_multiple_clients": "1",
    "dont_contact_ref_site": "1",
    "no_info_fetch": "1",
    "no_gpus": "1",
    "skip_cpu_benchmarks": "1",
    "no_priority_change": "1",  # otherwise parallel tests starve the tasks
    "proxy_info": (
        "<use_http_proxy/><http_server_name>127.0.0.1</http_server_name>"
        "<http_server_port>9</http_server_port><no_proxy>127.0.0.1</no_proxy>"
    ),
}
_LOG = ("task", "sched_ops", "file_xfer", "work_fetch_debug", "sched_op_debug")
_PREFERENCES = {
    "run_on_batteries": "1",
    "run_if_user_active": "1",
    "suspend_cpu_usage": "0",  # otherwise a busy machine suspends the client
    "cpu_usage_limit": "100",
    "max_ncpus_pct": "100",
    "leave_apps_in_memory": "0",  # so that a suspended task receives <quit/>
    "disk_interval": "1",  # seconds between checkpoints
    "work_buf_min_days": "0.0001",
    "work_buf_additional_days": "0",
    "disk_max_used_gb": "10",
    "disk_max_used_pct": "100",
    "disk_min_free_gb": "0.1",
    "ram_max_used_busy_pct": "90",
    "ram_max_used_idle_pct": "90",
}
# Retry delays in seconds. By default, a client waits minutes or hours after a failure.
_DELAYS = {
    "sched_retry_delay_min": "1",
    "sched_retry_delay_max": "5",
    "pers_retry_delay_min": "1",
    "pers_retry_delay_max": "5",
    "master_fetch_interval": "5",
}
_FLAGS = (
    *("allow_multiple_clients", "gui_rpc_unix_domain", "skip_cpu_benchmarks"),
    *("no_info_fetch", "no_gpus", "no_priority_change"),
)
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
        folder.mkdir(parents=True, exist_ok=True)
        flags = _elements(dict.fromkeys(_LOG, "1"))
        chosen = _elements({**_OPTIONS, "ncpus": str(cpus), **(options or {})})
        self._write("cc_config", f"<log_flags>{flags}</log_flags><options>{chosen}</options>")
        (folder / "global_prefs_override.xml").write_text(
            f"<global_preferences>{_elements({**_PREFERENCES, **(preferences or {})})}"
            "</global_preferences>\n"
        )

    def _write(self, name: str, contents: str) -> None:
        (self.folder / f"{name}.xml").write_text(f"<{name}>{contents}</{name}>\n")

    def start(self) -> None:
        """Start the client and wait until it accepts commands."""
        delays = [word for name, value in _DELAYS.items() for word in (f"--{name}", value)]
        flags = [f"--{flag}" for flag in _FLAGS]
        with (self.folder / "log.txt").open("ab") as log:
            self._process = subprocesses.start(
                [find_program("boinc", "boinc-client"), "--dir", str(self.folder), *flags, *delays],
                stdout=log,
                stderr=subprocess.STDOUT,
            )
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
        return (self.folder / "log.txt").read_text("utf-8", "replace")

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


def _elements(values: Mapping[str, str]) -> str:
    return "".join(f"<{name}>{value}</{name}>\n" for name, value in values.items())


def _task(fields: dict[str, str]) -> Task:
    return Task(
        name=fields["name"],
        state=fields["state"],
        active=fields.get("active_task_state", ""),
        fraction_done=float(fields.get("fraction done", "0")),
        fields=fields,
    )
