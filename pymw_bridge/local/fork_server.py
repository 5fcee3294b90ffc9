"""Client for the fork server, a helper process that starts new workers quickly by forking."""

from __future__ import annotations

import os
import select
import socket
import subprocess
import sys

from pymw_bridge import linux
from pymw_bridge.child.wire import dumps, loads
from pymw_bridge.local.launch import Descriptors, Launched, start_python

__all__ = ["ForkServer", "available"]

_REPLY_TIMEOUT = 60.0  # Seconds to wait for a reply from the fork server.
_MAX_REPLY_SIZE = 4096


def available() -> bool:
    """Return True if the OS supports the fork server, which needs pidfds and descriptor passing."""
    return sys.platform == "linux"


class ForkServer:
    """A launcher that forks each worker from a Python process that is already running.

    That process never handles task code or data. A forked worker is therefore as clean as a newly
    started interpreter, but starts ten times as fast.
    """

    def __init__(self, python: str) -> None:
        self._python = python
        self._process: subprocess.Popen[bytes] | None = None
        self._socket: socket.socket | None = None
        self._directory = ""

    def launch(self, descriptors: Descriptors, directory: str) -> Launched:
        """Fork a worker. Raise OSError if the fork server cannot start or does not reply."""
        fds = [*descriptors.ends, descriptors.out, descriptors.err]
        self._directory = directory
        pid = self._request(("start", 0), fds)
        return _ForkedProcess(self, pid)

    def close(self) -> None:
        if self._socket is not None:
            self._socket.close()
            self._socket = None
        if self._process is not None:
            self._process.kill()
            self._process.wait()
            self._process = None

    def reap(self, pid: int) -> int:
        """Reap a worker that has exited, and return its exit status."""
        try:
            return self._request(("reap", pid), [])
        except OSError:
            return 1  # The fork server itself has exited, so the status is lost.

    def _request(self, request: tuple[str, int], fds: list[int]) -> int:
        connection = self._socket or self._start()
        try:
            socket.send_fds(connection, [dumps(request)], fds)
            reply = connection.recv(_MAX_REPLY_SIZE)
            if not reply:
                raise ConnectionResetError(f"{self._python} exited without replying")
        except OSError:
            self.close()  # The next request starts a new fork server.
            raise
        result = loads(reply)
        if isinstance(result, int):
            return result
        raise OSError(f"a worker could not be forked: {result}") from result

    def _start(self) -> socket.socket:
        connection, server_end = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        with server_end:
            connection.settimeout(_REPLY_TIMEOUT)
            try:
                self._process = start_python(
                    self._python,
                    "pymw_bridge.child.fork_server",
                    (str(server_end.fileno()), self._directory),
                    (server_end.fileno(),),
                )
            except OSError:
                connection.close()
                raise
        self._socket = connection
        return connection


class _ForkedProcess:
    """Handle for a worker process whose parent is the fork server rather than the master."""

    def __init__(self, server: ForkServer, pid: int) -> None:
        self._server = server
        self.pid = pid
        self._pidfd = linux.pidfd_open(pid)

    def ended(self) -> bool:
        return bool(select.select([self._pidfd], [], [], 0)[0])

    def reap(self) -> int:
        select.select([self._pidfd], [], [])
        os.close(self._pidfd)
        return self._server.reap(self.pid)
