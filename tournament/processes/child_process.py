"""A supervised child process, with non-blocking access to its output."""

from __future__ import annotations

import os
import signal
import time
from collections.abc import Sequence

from tournament.processes import subprocesses

_MAX_LINE_LENGTH = 10_000


class Child:
    """A running command whose stdout and stderr are merged and read line by line."""

    def __init__(self, argv: Sequence[str], nice: int = 0) -> None:
        reader, writer = os.pipe()
        os.set_blocking(reader, False)
        try:
            self._process = subprocesses.start(argv, nice=nice, stdout=writer, stderr=writer)
        finally:
            os.close(writer)
        self._output = reader
        self._tail = b""
        self._started = time.monotonic()

    @property
    def pid(self) -> int:
        return self._process.pid

    @property
    def age(self) -> float:
        return time.monotonic() - self._started

    def fileno(self) -> int:
        """Return the output pipe's file descriptor, which is readable on new output and at EOF."""
        return self._output

    def exit_code(self) -> int | None:
        """Return the exit code (negative for a signal), or None while the process runs."""
        return self._process.poll()

    def lines(self) -> tuple[list[str], bool]:
        """Read the available output without blocking, and return `(lines, pipe is still open)`."""
        found: list[bytes] = []
        while chunk := self._read():
            *whole, self._tail = (self._tail + chunk).split(b"\n")
            found += whole
        if len(self._tail) > _MAX_LINE_LENGTH or chunk == b"":
            found += [self._tail] if self._tail else []
            self._tail = b""
        return [line.decode("utf-8", "replace").rstrip("\r") for line in found], chunk is None

    def _read(self) -> bytes | None:
        try:
            return os.read(self._output, 65536)
        except BlockingIOError:
            return None

    def terminate(self) -> None:
        """Send SIGTERM to the process, not its group, so that it stops its children in order."""
        self._process.terminate()

    def reap(self) -> tuple[list[str], int]:
        """Kill the child's process group, wait, and return its unread lines and exit code."""
        subprocesses.signal_group(self._process, signal.SIGKILL)
        code = self._process.wait()
        lines, _ = self.lines()
        os.close(self._output)
        return lines, code


def describe_exit(code: int) -> str:
    if code < 0:
        return f"was killed by {signal.Signals(-code).name}"
    return f"exited with code {code}"
