"""A watchdog thread that kills a worker and its descendants when the master exits."""

from __future__ import annotations

import os
import select
from _thread import start_new_thread

from pymw_bridge.child.streams import Capture

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import NoReturn

_POLL_INTERVAL_MS = 1000


def start_watchdog(lifeline: int, capture: Capture, pipes: tuple[int, int], directory: str) -> None:
    """Start a thread that kills this worker and its descendants when the master exits.

    The thread then also deletes `directory`, the workers' temporary directory. Until the master
    exits, the thread copies the worker's stdout and stderr from `pipes` into the `capture` buffers.

    `lifeline` is the read end of a pipe whose only writer is the master, so the pipe closes no
    matter how the master exits. The thread also checks the parent PID, in case a fork of the master
    keeps the write end open.
    """
    start_new_thread(_watch, (lifeline, capture, pipes, directory, os.getppid()))


def _watch(
    lifeline: int, capture: Capture, pipes: tuple[int, int], directory: str, parent: int
) -> None:
    poll = select.poll()
    for descriptor in (lifeline, *pipes):
        poll.register(descriptor, select.POLLIN)
    while True:
        for descriptor, _event in poll.poll(_POLL_INTERVAL_MS):
            if descriptor == lifeline:
                kill_process_tree(directory)
            elif not capture.drain(descriptor):
                poll.unregister(descriptor)
        if os.getppid() != parent:
            kill_process_tree(directory)


def kill_process_tree(directory: str) -> NoReturn:
    """Kill this worker and all its descendants, and delete the workers' temporary directory."""
    # Imported here so that a worker that exits normally does not spend time on these imports.
    import shutil

    from pymw_bridge.local.process_tree import kill_descendants, kill_group

    kill_descendants(os.getpid())
    shutil.rmtree(directory, ignore_errors=True)
    kill_group(os.getpid())
    os._exit(1)
