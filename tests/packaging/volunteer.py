"""A volunteer's machine for tests: a slot with a job in it, and the worker running there."""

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

from pymw_bridge.boinc.documents import WorkunitDocument, read_output
from pymw_bridge.codec import ResultDocument

from .client import Client
from .host.component import component
from .host.native import LIBRARY, host

PATIENCE = 600.0  # a slow machine compiles an image for minutes
BEGUN = 0.05
"""The share that a worker tells before its job has told a larger one."""
PROGRAM = Path(component.__code__.co_filename).with_name("steps.c")
image = cache(lambda: component(PROGRAM))
"""A small program in the place of the referee."""


def until(condition: Callable[[], Any], what: str, seconds: float = PATIENCE) -> Any:
    """What the condition gives as soon as it gives something."""
    end = time.monotonic() + seconds
    while not (found := condition()):
        assert time.monotonic() < end, f"{what}: not within {seconds} s"
        time.sleep(0.02)
    return found


class Volunteer(Client):
    """A client's slot; `command` is the worker, compiled with `flags`, `told` what it reported."""

    def __init__(self, base: Path, *flags: str, **fields: Any) -> None:
        super().__init__(base, **fields)
        self.command = [str(host(*flags))]
        self.told: list[dict[str, float]] = []
        self.output = self.link("result", "result_0_0")
        self.log = self.slot / "stderr.txt"
        self.link("library", "library_0123").symlink_to(LIBRARY)
        self.link("image", "image_0123", image())

    def task(self, document: WorkunitDocument | bytes) -> None:
        data = document if isinstance(document, bytes) else document.dump()
        self.link("task", "task_0123", data)

    @contextlib.contextmanager
    def started(self, **options: Any) -> Iterator[subprocess.Popen[str]]:
        """The worker in this slot, which writes where clients let it write; killed in the end."""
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
        """Let the worker run to its end: exit status and what it printed for people."""
        with self.started(**options) as worker:
            status = self.end_of(worker)
        lines = self.log.read_text().splitlines(keepends=True)
        return status, "".join(line for line in lines if not line.startswith("at "))

    def end_of(self, worker: subprocess.Popen[str]) -> int:
        """Hear what a worker reports until it ends; its exit status."""
        until(lambda: self.listen() or worker.poll() is not None, "the worker's end")
        self.listen()
        return int(worker.returncode)

    def listen(self) -> None:
        """Take what the worker has to say, as a client does every second."""
        if status := self.status():
            self.told.append(status)

    def processes(self) -> set[int]:
        """Those that run in this slot."""
        found = set()
        for name in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                if self.slot.samefile(f"/proc/{name}/cwd"):
                    found.add(int(name))
        return found

    def result(self) -> ResultDocument:
        return read_output(self.output, 64_000_000)

    def wait_at(self, step: int) -> None:
        """Until the job waits before this step."""
        until(lambda: f"at {step}\n" in self.log.read_text(), f"step {step}")

    def let(self, *steps: int) -> None:
        """Let the job take these steps as soon as it comes to them."""
        for step in steps:
            self.link(f"gate-{step}", f"gate_{step}", b"")


def stands_still(worker: subprocess.Popen[str]) -> bool:
    """The thread of the job, which looks all the time whether it may go on, does so no more."""
    states = Path(f"/proc/{worker.pid}/task").glob("*/stat")
    return all(path.read_text().rpartition(")")[2].split()[0] == "S" for path in states)


def kill(pid: int) -> None:
    os.kill(pid, signal.SIGKILL)
