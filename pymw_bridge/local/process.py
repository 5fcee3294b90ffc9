"""The master's handle for one worker process: its sockets, tasks in flight and termination."""

from __future__ import annotations

import os
import signal
import socket
import sys
import tempfile
import time
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import count
from mmap import mmap
from pathlib import Path
from typing import Any

from pymw_bridge import linux
from pymw_bridge.child.ring_buffer import HEADER_SIZE, RingBuffer
from pymw_bridge.child.wire import MAX_DATAGRAM, READY, dumps, unpack
from pymw_bridge.local.launch import Descriptors, Launcher
from pymw_bridge.local.process_tree import kill_group, kill_tree
from pymw_bridge.task import Task

_SOCKET_BUFFER = 1 << 20
_PIPE_CHUNK = 1 << 16
_PIPE_CHUNKS = 64


@dataclass(frozen=True, slots=True)
class ChildSettings:
    """Settings that are shared by all workers in a pool.

    - `tasks`: how many tasks a process runs before it exits. 0 means no limit.
    - `output_limit`: how many bytes of stdout to keep, and likewise of stderr.
    - `max_result`: the maximum size of a pickled result, in bytes.
    """

    python: str
    directory: Path
    nice: int = 0
    tasks: int = 0
    output_limit: int = 64 << 10
    max_result: int = 256 << 20


@dataclass(slots=True, eq=False)
class Dispatch:
    """One attempt at a task, as sent to a worker. `message` is the datagram that carries it."""

    number: int
    task: Task
    message: bytes
    directory: str
    # Temporary files to delete if the worker never reads them.
    temp_files: list[str] = field(default_factory=list)


class ChildProcess:
    """The master's handle for a worker process.

    The constructor raises OSError if the process cannot be started.

    The worker receives tasks through a socket, its *inbox*. The master keeps a duplicate of the
    worker's end of that socket. The master can therefore take back messages that the worker has not
    read, and can determine exactly which tasks a dead worker had started. This class is not
    thread-safe and relies on the pool's lock.
    """

    def __init__(self, settings: ChildSettings, launcher: Launcher) -> None:
        self.settings = settings
        self.in_flight: deque[Dispatch] = deque()
        self.ready = False
        self.killed = False  # The master has killed the worker.
        self.disconnected = False  # The worker's end of the outbox socket is closed.
        self._started_at = time.monotonic()
        self.sent = 0
        self.running_since = 0.0  # Monotonic time at which the first task in flight started.
        self._memory = _shared_memory(settings.output_limit)
        half = len(self._memory.map) // 2
        self._tails = (
            RingBuffer(self._memory.map, 0, half - HEADER_SIZE),
            RingBuffer(self._memory.map, half, half - HEADER_SIZE),
        )
        self._inbox, self._inbox_worker_end = _socket_pair()
        self.outbox, outbox_far = _socket_pair()
        self._pipes, pipe_writers = _pipes()
        lifeline, self._lifeline = os.pipe()
        ends = (self._inbox_worker_end.fileno(), outbox_far.fileno(), lifeline, *self._pipes)
        descriptors = Descriptors((*ends, self._memory.descriptor), *pipe_writers)
        try:
            self._process = launcher.launch(descriptors, str(settings.directory))
        except OSError:
            self._close_files()
            raise
        finally:
            outbox_far.close()
            for descriptor in (lifeline, *pipe_writers):
                os.close(descriptor)
        self.pid = self._process.pid
        self.pidfd = linux.pidfd_open(self.pid) if sys.platform == "linux" else -1
        self._send(dumps(_config(settings, self.pid)))

    @property
    def retired(self) -> bool:
        """True if the worker was killed or reached its task limit, and takes no more tasks."""
        return self.killed or bool(self.settings.tasks and self.sent >= self.settings.tasks)

    def send(self, dispatch: Dispatch) -> bool:
        """Send a task to the worker. Return False if the worker's input socket is full."""
        if not self._send(dispatch.message):
            return False
        self.sent += 1
        self.in_flight.append(dispatch)
        return True

    def receive(self, buffer: bytearray, limit: int | None) -> Iterator[tuple[Any, ...]]:
        """Yield up to `limit` pending messages from the worker, oldest first, without blocking."""
        for _ in count() if limit is None else range(limit):
            try:
                size = self.outbox.recv_into(buffer, 0, socket.MSG_DONTWAIT)
            except BlockingIOError:
                return
            except ConnectionResetError:
                size = 0
            if not size:
                self.disconnected = True
                return
            try:
                message: tuple[Any, ...] = unpack(memoryview(buffer)[:size])
            except OSError:  # The file with the reply is gone, so the worker counts as lost.
                self.disconnected = True
                return
            if message[0] == READY:
                self.ready = True
            yield message

    def reclaim(self, keep: frozenset[Dispatch] = frozenset()) -> list[Dispatch]:
        """Take back the unstarted tasks from the worker's inbox, except those in `keep`."""
        waiting: list[bytes] = []
        while True:
            try:
                message = self._inbox_worker_end.recv(MAX_DATAGRAM, socket.MSG_DONTWAIT)
            except BlockingIOError, ConnectionResetError:
                break
            if not message:
                break
            waiting.append(message)
        by_message = {dispatch.message: dispatch for dispatch in self.in_flight}
        taken = []
        for message in waiting:
            dispatch = by_message.get(message)
            if dispatch is None or dispatch in keep:
                self._send(message)
            else:
                taken.append(dispatch)
                self.in_flight.remove(dispatch)
        self.sent -= len(taken)
        return taken

    def output(self) -> tuple[str, str]:
        """Return the running task's `(stdout, stderr)` so far."""
        for pipe, tail in zip(self._pipes, self._tails, strict=True):
            for _ in range(_PIPE_CHUNKS):
                try:
                    data = os.read(pipe, _PIPE_CHUNK)
                except BlockingIOError:
                    break
                if not data:
                    break
                tail.write(data)
        return self._tails[0].text(), self._tails[1].text()

    def kill(self) -> None:
        """Kill the worker and all its descendants."""
        if not self.killed:
            self.killed = True
            kill_tree(self.pid)

    def close_inbox(self) -> None:
        """Close the inbox, so that the worker exits after finishing its current tasks."""
        self._inbox.close()

    def age(self) -> float:
        return time.monotonic() - self._started_at

    def ended(self) -> bool:
        return self._process.ended()

    def reap(self) -> str:
        """Reap the dead process, close its descriptors, and return its exit status as text."""
        kill_group(self.pid)
        code = self._process.reap()
        self._close_files()
        if code >= 0:
            return f"exited with status {code}"
        try:
            return f"was killed by {signal.Signals(-code).name}"
        except ValueError:
            return f"was killed by signal {-code}"

    def _send(self, message: bytes) -> bool:
        try:
            self._inbox.send(message, socket.MSG_DONTWAIT)
        except BlockingIOError:
            return False
        except OSError:
            # The worker has died. Count the task as sent, so that it is handled along with that
            # death.
            return True
        return True

    def _close_files(self) -> None:
        for end in (self._inbox, self._inbox_worker_end, self.outbox):
            end.close()
        for descriptor in (self._lifeline, *self._pipes):
            os.close(descriptor)
        if getattr(self, "pidfd", -1) >= 0:
            os.close(self.pidfd)
        self._memory.close()


@dataclass(slots=True)
class _Memory:
    descriptor: int
    map: mmap

    def close(self) -> None:
        self.map.close()
        os.close(self.descriptor)


def _shared_memory(output_limit: int) -> _Memory:
    if sys.platform == "linux":  # A write to a mapped file on a full disk kills the process.
        descriptor = linux.memfd_create("pymw-output")
    else:
        with tempfile.TemporaryFile() as file:
            descriptor = os.dup(file.fileno())
    size = 2 * (HEADER_SIZE + output_limit)
    os.ftruncate(descriptor, size)
    return _Memory(descriptor, mmap(descriptor, size))


def _socket_pair() -> tuple[socket.socket, socket.socket]:
    kind = getattr(socket, "SOCK_SEQPACKET", socket.SOCK_DGRAM)
    near, far = socket.socketpair(socket.AF_UNIX, kind)
    for end in (near, far):
        end.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, _SOCKET_BUFFER)
    return near, far


def _pipes() -> tuple[tuple[int, int], tuple[int, int]]:
    """Create pipes for stdout and stderr, and return `(non-blocking read ends, write ends)`."""
    (out_reader, out_writer), (err_reader, err_writer) = os.pipe(), os.pipe()
    for reader in (out_reader, err_reader):
        os.set_blocking(reader, False)
    return (out_reader, err_reader), (out_writer, err_writer)


def _config(settings: ChildSettings, pid: int) -> dict[str, Any]:
    return {
        # Use absolute paths. In a worker, "" would mean the task's directory, and data files could
        # be imported.
        "sys_path": [os.path.abspath(entry) for entry in sys.path],
        "standard_library": os.path.dirname(os.__file__),
        "nice": settings.nice,
        "tasks": settings.tasks,
        "max_result": settings.max_result,
        "spill_prefix": f"{settings.directory}/{pid}-{time.monotonic_ns()}-",
    }
