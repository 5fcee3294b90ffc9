"""Running the whole site as a child process of the demo, with its output sent to a log file."""

from __future__ import annotations

import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from django.conf import settings

from tournament.processes import subprocesses
from tournament.processes.subprocesses import manage_command


class SiteExited(Exception):
    """Raised when the site exits unexpectedly. The message has the log's path and last lines."""


class SiteProcess:
    def __init__(self, process: subprocess.Popen[bytes], log: Path) -> None:
        self._process = process
        self._checks: list[Callable[[], None]] = []
        self.log = log

    def watch(self, check: Callable[[], None]) -> None:
        """Register `check` to run in every `pause`. It can raise an exception to end the demo."""
        self._checks.append(check)

    def pause(self, seconds: float) -> None:
        """Sleep for `seconds`. Raise `SiteExited` if the site exits in the meantime."""
        for check in self._checks:
            check()
        try:
            self._process.wait(seconds)
        except subprocess.TimeoutExpired:
            return
        tail = "\n".join(self.log.read_text("utf-8", "replace").splitlines()[-15:])
        raise SiteExited(f"The site stopped unexpectedly. Last lines of {self.log}:\n{tail}")

    def wait(self) -> None:
        with suppress(KeyboardInterrupt):
            self._process.wait()

    def stop(self) -> None:
        self._process.terminate()
        self._process.wait()


@contextmanager
def running_site(*arguments: str) -> Iterator[SiteProcess]:
    folder = settings.VAR / "log"
    folder.mkdir(mode=0o700, exist_ok=True)
    log = folder / "demo.log"
    with log.open("wb") as file:
        process = subprocesses.start(
            manage_command("up", *arguments, "--skip-checks"), stdout=file, stderr=file
        )
    site = SiteProcess(process, log)
    try:
        yield site
    finally:
        site.stop()
