"""Real programs in tests: their lines as they come, and whether a process is gone.

Nothing here sleeps: every wait is for an event, with a limit after which the test fails.
"""

from __future__ import annotations

import os
import re
import select
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Self

from tests import isolation
from tournament.processes import subprocesses

LIMIT = 180.0
"""Seconds after which a wait is a failure."""
_LOOK_EVERY = 0.1  # seconds


class Program:
    """A started program in a session of its own; used as a context manager it is ended by force."""

    def __init__(self, argv: Sequence[str], environment: Mapping[str, str] | None = None) -> None:
        self.process = subprocess.Popen(
            argv,
            env={**os.environ, **(environment or {})},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        self.lines: list[str] = []
        self._tail = b""
        self._matched: set[int] = set()

    def __enter__(self) -> Program:
        return self

    def __exit__(self, *args: object) -> None:
        with suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        if self.process.stdout is not None:
            self.process.stdout.close()

    def await_line(self, pattern: str, limit: float = LIMIT) -> re.Match[str]:
        """Wait for a line that matches; each line is found only once."""
        deadline = time.monotonic() + limit
        while True:
            for number, line in enumerate(self.lines):
                if number not in self._matched and (found := re.search(pattern, line)):
                    self._matched.add(number)
                    return found
            if not self._read(deadline):
                raise AssertionError(f"no line like {pattern!r} in:\n" + "\n".join(self.lines))

    def await_true(self, condition: Callable[[], Any], limit: float = LIMIT) -> None:
        """Wait for something else, and read meanwhile: a program whose pipe is full stands."""
        deadline = time.monotonic() + limit
        while not condition():
            assert time.monotonic() < deadline, "\n".join(self.lines[-100:])
            assert self.process.poll() is None, "\n".join(self.lines[-100:])
            self._read(time.monotonic() + _LOOK_EVERY)

    def await_end(self, limit: float = LIMIT) -> int:
        """The exit code, when all output has been read."""
        deadline = time.monotonic() + limit
        while self._read(deadline):
            pass
        return self.process.wait(max(0.1, deadline - time.monotonic()))

    def _read(self, deadline: float) -> bool:
        output = self.process.stdout
        assert output is not None
        ready, _, _ = select.select([output], [], [], max(0.0, deadline - time.monotonic()))
        chunk = os.read(output.fileno(), 65536) if ready else b""
        *whole, self._tail = (self._tail + chunk).split(b"\n")
        self.lines += [line.decode("utf-8", "replace") for line in whole]
        return bool(chunk)


def await_true(
    condition: Callable[[], Any],
    what: str,
    process: subprocess.Popen[bytes],
    *,
    log: Callable[[], str],
    limit: float = 4 * LIMIT,
) -> Any:
    """Wait until the condition is true; its value. Fails at once if the process ends meanwhile."""
    deadline = time.monotonic() + limit
    while time.monotonic() < deadline:
        if found := condition():
            return found
        try:
            process.wait(_LOOK_EVERY)
        except subprocess.TimeoutExpired:
            continue
        break
    raise AssertionError(f"waited in vain until {what}; the log ends:\n{log()[-6000:]}")


def await_gone(pid: int, limit: float = LIMIT) -> None:
    """Wait until the process, anybody's child, has ended."""
    try:
        descriptor = os.pidfd_open(pid)
    except ProcessLookupError:
        return
    try:
        ready, _, _ = select.select([descriptor], [], [], limit)
        assert ready, f"process {pid} still runs: {command_of(pid)}"
    finally:
        os.close(descriptor)


@contextmanager
def busy_core() -> Iterator[None]:
    """What this thread starts has one core, and a load beside it; other cores are left in peace.

    The load comes and goes: that interrupts more often than one that stays, and costs less.
    """
    cores = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {max(cores)})
    load = "import time\nwhile True: sum(range(20_000)); time.sleep(0.002)"
    loading = subprocess.Popen([sys.executable, "-c", load])
    try:
        yield
        assert loading.poll() is None
    finally:
        os.sched_setaffinity(0, cores)
        loading.kill()
        loading.wait()


def command_of(pid: int) -> str:
    """The command line of a process, empty if it is gone."""
    try:
        return Path(f"/proc/{pid}/cmdline").read_bytes().replace(b"\0", b" ").decode()
    except (FileNotFoundError, ProcessLookupError):
        return ""


def descendants(pid: int) -> set[int]:
    """The living children of a process, their children, and so on."""
    parents: dict[int, list[int]] = {}
    for entry in Path("/proc").iterdir():
        if entry.name.isdigit():
            with suppress(OSError):
                parents.setdefault(parent_of(int(entry.name)), []).append(int(entry.name))
    found: set[int] = set()
    queue = [pid]
    while queue:
        children = parents.get(queue.pop(), [])
        found.update(children)
        queue += children
    return found


def parent_of(pid: int) -> int:
    """The process that a living process is a child of. OSError if there is no such process."""
    return int(Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()[1])


class Service:
    """A program that runs on until it is told to end, with all that it starts.

    `start` begins it; it is a context manager that fails if a process is left behind.
    """

    end_signal = signal.SIGTERM
    _process: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        raise NotImplementedError

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *args: object) -> None:
        self.stop()

    @property
    def pid(self) -> int:
        assert self._process is not None
        return self._process.pid

    def stop(self) -> None:
        """Let it end as at a shutdown; fails if it leaves a process behind."""
        if self._process is not None:
            self._end(self.end_signal)

    def kill(self) -> None:
        """Kill it as a power failure does, and wait until its whole family is gone."""
        self._end(signal.SIGKILL)

    def _end(self, signal_number: int) -> None:
        assert self._process is not None
        family = descendants(self.pid)
        self._process.send_signal(signal_number)
        try:
            self._process.wait(LIMIT)
            for pid in family:
                await_gone(pid)
        finally:
            subprocesses.end_group(self._process, signal.SIGKILL)
            self._process.wait()
            self._process = None


def program(name: str, package: str) -> str:
    """Where a program is; SystemExit with what to install if it is missing."""
    assert not isolation.programs_are_hidden(), isolation.HINT
    path = shutil.which(name, path=f"{os.environ['PATH']}:/usr/sbin:/usr/local/sbin")
    if path is None:
        raise SystemExit(f"{name} is missing: apt-get install {package}")
    return path
