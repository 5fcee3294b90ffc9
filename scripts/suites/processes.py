"""Runs suites side by side, each in its own process."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import deque
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from scripts.suites.definitions import SERVER_STAGES, Suite
from tests.memory_folder import memory_folder
from tournament.processes import subprocesses

_WITHOUT_SITE = ("-p", "no:tests.site_fixtures", "-o", "DJANGO_SETTINGS_MODULE=")
_STOP_SECONDS = 30


@dataclass(frozen=True)
class Work:
    """The stages of a suite that must run, and the folder in which they do."""

    suite: Suite
    stages: Sequence[str]
    files: Sequence[str]
    checkout: Path
    log: Path


@dataclass(frozen=True)
class Outcome:
    has_passed: bool
    seconds: float
    durations: dict[str, dict[str, float]] = field(default_factory=dict)
    """The seconds of each test that passed, by stage."""
    failed: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)


def run_all(
    work: Iterable[Work],
    at_once: int,
    environment: Mapping[str, str],
    lock: int,
    on_end: Callable[[Work, Outcome], None],
) -> None:
    """Start the suites in order. They inherit `lock`, so the next run waits for orphaned ones."""
    waiting, running = deque(work), dict[int, _Process]()
    try:
        while waiting or running:
            while waiting and len(running) < at_once:
                started = _Process(waiting.popleft(), environment, lock)
                running[started.child.pid] = started
            pid = os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOWAIT).si_pid
            ended = running.pop(pid)
            on_end(ended.work, ended.finish())
    finally:
        for process in running.values():
            subprocesses.signal_group(process.child, signal.SIGINT)
        for process in running.values():
            with suppress(subprocess.TimeoutExpired):
                process.child.wait(_STOP_SECONDS)
            process.finish()


class _Process:
    def __init__(self, work: Work, environment: Mapping[str, str], lock: int) -> None:
        self.work, self._began = work, time.monotonic()
        self._link = work.log.with_suffix(".tmp")
        if self._link.is_symlink():  # A killed run has left its temporary files.
            shutil.rmtree(self._link.readlink(), ignore_errors=True)
            self._link.unlink()
        parent = None if work.suite.on_disk else memory_folder()
        self._folder = tempfile.TemporaryDirectory(dir=parent, ignore_cleanup_errors=True)
        os.chmod(self._folder.name, 0o755)  # Some tests start programs as another user.
        self._link.symlink_to(self._folder.name)
        self._report = Path(self._folder.name, "report.json")
        variables = {**environment, "TMPDIR": self._folder.name}
        if work.suite.script:
            variables["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{variables['PATH']}"
        with work.log.open("wb") as log:
            self.child = subprocesses.start(
                self._command(),
                environment=variables,
                death_signal=signal.SIGINT,  # lets pytest stop the tests' servers
                cwd=work.checkout,
                stdout=log,
                stderr=log,
                pass_fds=[lock],
            )

    def _command(self) -> list[str]:
        suite, stages = self.work.suite, self.work.stages
        if suite.script:
            return ["sh", "-ec", suite.script]
        python = [sys.executable, "-m"]
        server = [
            word for one in stages if one in SERVER_STAGES for word in (*python, f"tests.{one}")
        ]
        options = [f"--suite={suite.name}", f"--stages={','.join(stages)}"]
        options += [f"--suite-report={self._report}", *(() if suite.site else _WITHOUT_SITE)]
        if suite.timeout:
            options.append(f"--override-ini=faulthandler_timeout={suite.timeout}")
        return [*server, *python, "pytest", "-q", *options, *self.work.files]

    def finish(self) -> Outcome:
        """An exit code of 0 is not enough, because a test can end its process at any point."""
        subprocesses.signal_group(self.child, signal.SIGKILL)
        has_passed, seconds = self.child.wait() == 0, time.monotonic() - self._began
        self._link.unlink()
        with self._folder:
            if self._report.exists():
                return Outcome(has_passed, seconds, **json.loads(self._report.read_bytes()))
            return Outcome(has_passed and bool(self.work.suite.script), seconds)
