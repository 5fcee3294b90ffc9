"""Helpers that start real programs in tests, read their output and wait for them to exit.

There are no fixed sleeps. Every wait ends on an event, or fails the test after a timeout.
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

from pymw_bridge import linux
from tests import isolation
from tournament.processes import subprocesses

WAIT_TIMEOUT = 180.0
"""Default seconds to wait before the test fails."""
_POLL_INTERVAL = 0.1  # seconds


class Program:
    """A subprocess in its own session, whose output is collected in `lines`.

    Leaving the `with` block kills the whole process group.
    """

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

    def await_line(self, pattern: str, limit: float = WAIT_TIMEOUT) -> re.Match[str]:
        """Wait for an output line that matches `pattern`, and return the match.

        A line that an earlier call has matched is skipped.
        """
        deadline = time.monotonic() + limit
        while True:
            for number, line in enumerate(self.lines):
                if number not in self._matched and (found := re.search(pattern, line)):
                    self._matched.add(number)
                    return found
            if not self._read(deadline):
                raise AssertionError(f"no line like {pattern!r} in:\n" + "\n".join(self.lines))

    def await_true(self, condition: Callable[[], Any], limit: float = WAIT_TIMEOUT) -> None:
        """Wait until `condition` is true, reading output meanwhile so that the pipe
        never fills up.
        """
        deadline = time.monotonic() + limit
        while not condition():
            assert time.monotonic() < deadline, "\n".join(self.lines[-100:])
            assert self.process.poll() is None, "\n".join(self.lines[-100:])
            self._read(time.monotonic() + _POLL_INTERVAL)

    def await_end(self, limit: float = WAIT_TIMEOUT) -> int:
        """Read all remaining output, wait for the program to exit, and return its exit code."""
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
    limit: float = 4 * WAIT_TIMEOUT,
) -> Any:
    """Wait until `condition` returns a true value, and return that value.

    Fail immediately if `process` exits, or otherwise after `limit` seconds.
    """
    deadline = time.monotonic() + limit
    while time.monotonic() < deadline:
        if found := condition():
            return found
        try:
            process.wait(_POLL_INTERVAL)
        except subprocess.TimeoutExpired:
            continue
        break
    raise AssertionError(f"waited in vain until {what}; the log ends:\n{log()[-6000:]}")


def await_gone(pid: int, limit: float = WAIT_TIMEOUT) -> None:
    """Wait until the process has exited. It does not have to be a child of this process."""
    try:
        descriptor = linux.pidfd_open(pid)
    except ProcessLookupError:
        return
    try:
        ready, _, _ = select.select([descriptor], [], [], limit)
        assert ready, f"process {pid} still runs: {command_of(pid)}"
    finally:
        os.close(descriptor)


@contextmanager
def busy_core() -> Iterator[None]:
    """Pin this thread and the processes that it starts to one core, and put a load on that core.

    Other cores are not affected. The load is intermittent, which causes more interruptions than a
    constant load and uses less CPU time.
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
    """Return the command line of a process, or an empty string if the process has exited."""
    try:
        return Path(f"/proc/{pid}/cmdline").read_bytes().replace(b"\0", b" ").decode()
    except FileNotFoundError, ProcessLookupError:
        return ""


def descendants(pid: int) -> set[int]:
    """Return the PIDs of all running descendants of a process."""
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
    """Return the PID of a process's parent. Raise `OSError` if the process does not exist."""
    return int(Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()[1])


class Service:
    """Base class for a long-running program and its child processes.

    Subclasses implement `start`. As a context manager, a service starts on entry and stops on exit.
    The test fails if a process is left running.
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
        """Shut the service down gracefully. Fail if it leaves a process running."""
        if self._process is not None:
            self._end(self.end_signal)

    def kill(self) -> None:
        """Kill the service to simulate a power failure, and wait until all its descendants exit."""
        self._end(signal.SIGKILL)

    def _end(self, signal_number: int) -> None:
        assert self._process is not None
        descendant_pids = descendants(self.pid)
        self._process.send_signal(signal_number)
        try:
            self._process.wait(WAIT_TIMEOUT)
            for pid in descendant_pids:
                await_gone(pid)
        finally:
            subprocesses.signal_group(self._process, signal.SIGKILL)
            self._process.wait()
            self._process = None


def find_program(name: str, package: str) -> str:
    """Return the path of an executable, or raise `SystemExit` naming the package to install."""
    assert not isolation.programs_are_hidden(), isolation.HINT
    path = shutil.which(name, path=f"{os.environ['PATH']}:/usr/sbin:/usr/local/sbin")
    if path is None:
        raise SystemExit(f"{name} is missing: apt-get install {package}")
    return path
