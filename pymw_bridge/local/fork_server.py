"""Fresh processes at the price of a fork: the master's side of `child.fork_server`."""

from __future__ import annotations

import os
import select
import socket
import subprocess

from pymw_bridge.child.wire import dumps, loads
from pymw_bridge.local.launch import Descriptors, Launched, start_python

__all__ = ["ForkServer", "available"]

_PATIENCE = 60.0  # seconds for an answer of the fork server
_MAX_ANSWER = 4096


def available() -> bool:
    """Whether this system can watch processes that are not its own children."""
    return hasattr(os, "pidfd_open") and hasattr(socket, "send_fds")


class ForkServer:
    """A launcher that keeps one interpreter ready, which forks for every worker.

    The fork happens before any task's code or data has come near that interpreter, so a worker is
    as fresh as one started from nothing, ten times as fast.
    """

    def __init__(self, python: str) -> None:
        self._python = python
        self._process: subprocess.Popen[bytes] | None = None
        self._socket: socket.socket | None = None
        self._directory = ""

    def launch(self, descriptors: Descriptors, directory: str) -> Launched:
        """Fork a worker. OSError if the interpreter cannot be started or does not answer."""
        far = [*descriptors.ends, descriptors.out, descriptors.err]
        self._directory = directory
        pid = self._ask(("start", 0), far)
        return _Ward(self, pid)

    def close(self) -> None:
        """End the interpreter."""
        if self._socket is not None:
            self._socket.close()
            self._socket = None
        if self._process is not None:
            self._process.kill()
            self._process.wait()
            self._process = None

    def reap(self, pid: int) -> int:
        """Wait for a worker that has ended."""
        try:
            return self._ask(("reap", pid), [])
        except OSError:
            return 1  # the fork server itself has ended, and took the status along

    def _ask(self, request: tuple[str, int], far: list[int]) -> int:
        near = self._socket or self._start()
        try:
            socket.send_fds(near, [dumps(request)], far)
            answer = near.recv(_MAX_ANSWER)
            if not answer:
                raise ConnectionResetError(f"{self._python} exited without replying")
        except OSError:
            self.close()  # the next one starts anew
            raise
        result = loads(answer)
        if isinstance(result, int):
            return result
        raise OSError(f"a worker could not be forked: {result}")

    def _start(self) -> socket.socket:
        near, far = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        with far:
            near.settimeout(_PATIENCE)
            try:
                self._process = start_python(
                    self._python,
                    "pymw_bridge.child.fork_server",
                    (str(far.fileno()), self._directory),
                    (far.fileno(),),
                )
            except OSError:
                near.close()
                raise
        self._socket = near
        return near


class _Ward:
    """A worker that is the fork server's child, not ours."""

    def __init__(self, server: ForkServer, pid: int) -> None:
        self._server = server
        self.pid = pid
        self._watch = os.pidfd_open(pid)

    def ended(self) -> bool:
        return bool(select.select([self._watch], [], [], 0)[0])

    def reap(self) -> int:
        select.select([self._watch], [], [])
        os.close(self._watch)
        return self._server.reap(self.pid)
