"""The main loop of a local worker process, which runs the tasks that its master sends.

The process is started with `python -I -c` and these arguments, in order:

- `inbox` delivers the master's messages. The first message is the configuration.
- `outbox` carries the worker's replies.
- `lifeline` is a pipe that closes when the master exits.
- `out_pipe` and `err_pipe` are pipes from which the worker reads its own stdout and stderr.
- `tails` is a memory-mapped file that holds the most recent part of that output.
- `directory` is the path of the workers' temporary directory.

All arguments but the last are inherited file descriptors.
"""

from __future__ import annotations

import os
import sys
from mmap import mmap
from time import perf_counter

from pymw_bridge.child.error_info import describe
from pymw_bridge.child.parent_watch import kill_process_tree, start_watchdog
from pymw_bridge.child.ring_buffer import HEADER_SIZE, RingBuffer
from pymw_bridge.child.run import perform
from pymw_bridge.child.streams import Capture
from pymw_bridge.child.wire import (
    MAX_DATAGRAM,
    PROGRESS,
    READY,
    dumps,
    loads,
    pack,
    read_body,
    spill,
)
from pymw_bridge.child.workdir import DIRECTORY_REMOVED, FilesDirectory, ensure_directory

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

    from pymw_bridge.child.preloaded import Preloaded
    from pymw_bridge.child.wire import TaskMessage

_PROGRESS_INTERVAL = 0.05  # Minimum seconds between two progress messages of a task.
_SUBREAPER = 36  # PR_SET_CHILD_SUBREAPER


def main() -> None:
    work([int(word) for word in sys.argv[1:7]], sys.argv[7])


def work(descriptors: list[int], directory: str, preloaded: Preloaded | None = None) -> None:
    """Run tasks for the master, then exit the process.

    The worker stops when the master closes the inbox, or after the configured number of tasks.
    """
    inbox, outbox, lifeline, out_pipe, err_pipe, tails = descriptors
    for descriptor in descriptors:
        os.set_inheritable(descriptor, False)
    capture = _capture(tails, (out_pipe, err_pipe))
    start_watchdog(lifeline, capture, (out_pipe, err_pipe), directory)
    config = loads(os.read(inbox, MAX_DATAGRAM))
    _configure(config)
    if preloaded is not None:
        preloaded.unload_if_shadowed()
    try:
        more = _Worker(inbox, outbox, capture, config).serve(config["tasks"])
    except BrokenPipeError, ConnectionResetError:
        more = False  # The master has stopped reading replies.
    if preloaded is not None:
        preloaded.report_usage()
    if not more:
        # The master has dismissed this worker, or has exited and cannot clean up.
        kill_process_tree(directory)
    os._exit(0)  # Exit immediately, so that threads left by a task cannot keep the worker alive.


def _capture(tails: int, pipes: tuple[int, int]) -> Capture:
    size = os.fstat(tails).st_size
    memory = mmap(tails, size)
    capacity = size // 2 - HEADER_SIZE
    capture = Capture(
        RingBuffer(memory, 0, capacity), RingBuffer(memory, size // 2, capacity), pipes
    )
    capture.begin()  # Also captures errors during the worker's own start-up.
    return capture


def _configure(config: dict[str, Any]) -> None:
    sys.path[:] = _with_own_stdlib(config["sys_path"], config["standard_library"])
    sys.argv = [""]
    if config["nice"]:
        os.nice(config["nice"])
    _adopt_orphans()


def lower_session_priority() -> bool:
    """Give the worker's session the worker's niceness. Return False if the caller should retry.

    With "autogroup", Linux shares the CPU between sessions. Each worker has its own session, so its
    niceness alone would have no effect. Linux lets non-root users do this only once per 0.1 s.
    """
    try:
        with open("/proc/self/autogroup", "wb", buffering=0) as file:
            file.write(b"%d" % os.nice(0))
    except OSError as error:
        return not isinstance(error, BlockingIOError)
    return True


def _with_own_stdlib(path: list[str], master_library: str) -> list[str]:
    """Return the master's `sys.path` with its standard library replaced by this interpreter's.

    The worker may run on a different Python interpreter than the master.
    """
    own = os.path.dirname(os.__file__)
    changed = {master_library + part: own + part for part in ("", "/lib-dynload")}
    return [changed.get(entry, entry) for entry in path]


def _adopt_orphans() -> None:
    """Become the parent of orphaned descendants, so that killing the process tree finds them."""
    # The setting is not inherited across fork, so every worker must apply it.
    if not sys.platform.startswith("linux"):
        return
    import ctypes

    ctypes.CDLL(None).prctl(_SUBREAPER, 1, 0, 0, 0)


class _Worker:
    def __init__(self, inbox: int, outbox: int, capture: Capture, config: dict[str, Any]) -> None:
        self._inbox = inbox
        self._outbox = outbox
        self._capture = capture
        self._home = os.open(".", os.O_RDONLY)
        self._pid = os.getpid()
        self._spill_prefix: str = config["spill_prefix"]
        self._max_result: int = config["max_result"]
        self._is_priority_set = not config["nice"] or lower_session_priority()

    def serve(self, tasks: int) -> bool:
        """Run up to `tasks` tasks (0 for no limit). Return False if the master disconnects."""
        os.write(self._outbox, dumps((READY, os.getpid())))
        completed = 0
        while completed < tasks or not tasks:
            message = os.read(self._inbox, MAX_DATAGRAM)
            if not message:
                return False
            self._is_priority_set = self._is_priority_set or lower_session_priority()
            self._serve_one(loads(message))
            os.fchdir(self._home)  # The task may have changed the working directory.
            completed += 1
        return True

    def _serve_one(self, order: TaskMessage) -> None:
        number, code, body, files, directory = order
        report = _Reporter(self._outbox, number)
        self._capture.begin()
        begin = perf_counter()
        try:
            if files:
                ensure_directory(os.path.dirname(directory))
            with FilesDirectory(files, directory):
                result = perform(code, read_body(body), report)
                if files and result[4:] == ("ENOENT",) and not os.path.isdir(directory):
                    result = (*result[:4], DIRECTORY_REMOVED)
        except Exception as error:  # For example, a missing data file or a full disk.
            result = describe(error)
        if os.getpid() != self._pid:
            os._exit(0)  # The task forked, and the child process returned into this loop.
        seconds = perf_counter() - begin
        report.close()
        out, err = self._capture.end()
        try:
            if result[0] == "ok":
                result = self._check_and_spill(result[1], number)
            reply = pack((number, result, out, err, seconds), f"{self._spill_prefix}{number}.reply")
        except OSError as error:  # The master must learn of a full disk, not of a dead worker.
            reply = dumps((number, describe(error), "", "", seconds))
        os.write(self._outbox, reply)

    def _check_and_spill(self, value: bytes, number: int) -> tuple[Any, ...]:
        if len(value) > self._max_result:
            text = (
                f"the pickled result is {len(value)} bytes; the limit is {self._max_result} bytes"
            )
            return ("error", "ResultTooLarge", text, "", "")
        return ("ok", spill(value, f"{self._spill_prefix}{number}.result"))


class _Reporter:
    """Callback that sends one task's progress to the master."""

    def __init__(self, outbox: int, number: int) -> None:
        self._outbox = outbox
        self._number = number
        self._next = 0.0
        self._open = True

    def __call__(self, ratio: float) -> None:
        """Report the completed fraction, from 0 to 1. Rate-limited, so cheap to call in a loop."""
        now = perf_counter()
        if self._open and (now >= self._next or ratio >= 1):
            self._next = now + _PROGRESS_INTERVAL
            os.write(self._outbox, dumps((self._number, PROGRESS, float(ratio))))

    def close(self) -> None:
        """Ignore further reports, so that a leftover thread cannot report during the next task."""
        self._open = False
