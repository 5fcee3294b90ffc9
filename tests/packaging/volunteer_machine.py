"""A simulated volunteer's machine: a BOINC task directory (slot) with a job and the
native worker.
"""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path
from typing import Any

from pymw_bridge.boinc.task_documents import WorkunitDocument, read_output
from pymw_bridge.codec import ResultDocument

from .fake_boinc_client import Client
from .host.native_host import LIBRARY, host
from .host.wasm_component import component

TIMEOUT = 600.0  # A slow machine needs minutes to compile an image.
INITIAL_PROGRESS = 0.05
"""The fraction done that the worker reports until the job reports a larger fraction."""
PROGRAM = Path(component.__code__.co_filename).with_name("steps.c")
image = cache(lambda: component(PROGRAM))
"""Return the bytes of a small WebAssembly component that replaces the runtime image."""


def until(condition: Callable[[], Any], what: str, seconds: float = TIMEOUT) -> Any:
    """Poll `condition` and return its first truthy result. Fail after `seconds`."""
    end = time.monotonic() + seconds
    while not (found := condition()):
        assert time.monotonic() < end, f"{what}: not within {seconds} s"
        time.sleep(0.02)
    return found


class Volunteer(Client):
    """A fake BOINC client with the native worker installed in its task directory (slot).

    `command` starts the worker, which is compiled with `flags`. `reports` collects the worker's
    status messages.
    """

    def __init__(self, base: Path, *flags: str, **fields: Any) -> None:
        super().__init__(base, **fields)
        self.command = [str(host(*flags))]
        self.reports: list[dict[str, float]] = []
        self.output = self.link("result", "result_0_0")
        self.log = self.slot / "stderr.txt"
        self.link("library", "library_0123").symlink_to(LIBRARY)
        self.link("image", "image_0123", image())

    def task(self, document: WorkunitDocument | bytes) -> None:
        data = document if isinstance(document, bytes) else document.dump()
        self.link("task", "task_0123", data)

    @contextlib.contextmanager
    def started(self, **options: Any) -> Iterator[subprocess.Popen[str]]:
        """Start the worker in its task directory, and kill the worker when the block exits.

        The worker's stderr is redirected to the log file.
        """
        with (
            self.log.open("w") as log,
            subprocess.Popen(
                self.command, cwd=self.slot, stderr=log, text=True, **options
            ) as worker,
        ):
            try:
                yield worker
            finally:
                worker.kill()

    def run(self, **options: Any) -> tuple[int, str]:
        """Run the worker to completion, and return its exit status and its log.

        The step numbers that the fake job prints are removed from the log.
        """
        with self.started(**options) as worker:
            status = self.wait_for_exit(worker)
        lines = self.log.read_text().splitlines(keepends=True)
        return status, "".join(line for line in lines if not line.startswith("at "))

    def wait_for_exit(self, worker: subprocess.Popen[str]) -> int:
        """Collect status messages until the worker exits, and return its exit status."""
        until(lambda: self.collect_status() or worker.poll() is not None, "the worker's end")
        self.collect_status()
        return int(worker.returncode)

    def collect_status(self) -> None:
        """Collect the worker's pending status message, as a real client does every second."""
        if status := self.status():
            self.reports.append(status)

    def processes(self) -> set[int]:
        """Return the IDs of the processes that are running in the BOINC task's directory."""
        found = set()
        for name in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                if self.slot.samefile(f"/proc/{name}/cwd"):
                    found.add(int(name))
        return found

    def result(self) -> ResultDocument:
        return read_output(self.output, 64_000_000)

    def wait_at(self, step: int) -> None:
        """Block until the fake job has reached step number `step` and is waiting for
        `allow_steps`.
        """
        until(lambda: f"at {step}\n" in self.log.read_text(), f"step {step}")

    def allow_steps(self, *steps: int) -> None:
        """Allow the fake job to run the steps with these numbers as soon as it reaches them."""
        for step in steps:
            self.link(f"gate-{step}", f"gate_{step}", b"")


def is_suspended(worker: subprocess.Popen[str]) -> bool:
    """Return True if all threads of the worker are asleep.

    The job's thread busy-waits between steps, so it sleeps only while the job is suspended.
    """
    states = Path(f"/proc/{worker.pid}/task").glob("*/stat")
    return all(path.read_text().rpartition(")")[2].split()[0] == "S" for path in states)


def kill(pid: int) -> None:
    os.kill(pid, signal.SIGKILL)
