"""A process that preloads the worker modules and forks a worker whenever the master requests one.

It is started with `python -I -c`, and its arguments are a socket and a directory. It has one
thread, runs no tasks, and unpickles only the master's short commands. It exits when the master
closes the socket or exits. The only information it gets about tasks is whether they import PyMW, in
which case it preloads PyMW too.
"""

from __future__ import annotations

import contextlib
import ctypes  # noqa: F401 - imported once here, so that forked workers inherit it
import gc
import os
import shutil
import socket
import sys

from pymw_bridge.child.main import work
from pymw_bridge.child.preloaded import Preloaded
from pymw_bridge.child.wire import dumps, loads

_MAX_REQUEST = 4096
_WORKER_DESCRIPTORS = (
    6  # The number of descriptors that a worker receives, not counting stdout and stderr.
)


def main() -> None:
    """Handle the master's requests to fork or reap workers until the socket is closed."""
    master = socket.socket(fileno=int(sys.argv[1]))
    master.set_inheritable(False)
    directory = sys.argv[2]
    preloaded = Preloaded()
    gc.freeze()  # Stop the garbage collector from writing to pages shared with forked workers.
    with contextlib.suppress(OSError):  # The master may exit before it reads a reply.
        while True:
            request, descriptors, _, _ = socket.recv_fds(
                master, _MAX_REQUEST, _WORKER_DESCRIPTORS + 2
            )
            if not request:
                break
            kind, pid = loads(request)
            if kind == "reap":
                answer: int | OSError = _reap(pid)
            else:
                answer = _fork(master, descriptors, directory, preloaded)
            master.send(dumps(answer))
            preloaded.load_if_requested()
    shutil.rmtree(directory, ignore_errors=True)  # A killed master cannot clean up.
    os._exit(0)


def _reap(pid: int) -> int:
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])


def _fork(
    master: socket.socket, descriptors: list[int], directory: str, preloaded: Preloaded
) -> int | OSError:
    try:
        pid = os.fork()
    except OSError as error:
        return error
    if pid == 0:
        try:
            master.close()
            _become_a_worker(descriptors, directory, preloaded)
        finally:
            os._exit(1)
    for descriptor in descriptors:
        os.close(descriptor)
    return pid


def _become_a_worker(descriptors: list[int], directory: str, preloaded: Preloaded) -> None:
    os.setsid()
    for source, target in zip(descriptors[_WORKER_DESCRIPTORS:], (1, 2), strict=True):
        os.dup2(source, target)
        os.close(source)
    work(descriptors[:_WORKER_DESCRIPTORS], directory, preloaded)
