"""Watchdog that restarts the background worker when one of its pool processes is killed.

The processes of Celery's pool share one queue, and a process holds the queue's lock while it waits
for work. If the process is killed at that moment, the lock is never released and the rest of the
pool hangs. The worker therefore re-executes itself. Tasks that the restart interrupts are not lost,
because `work_sweeper` resends abandoned tasks at every start.
"""

from __future__ import annotations

import logging
import os
import signal
import sys
from collections.abc import Iterable
from contextlib import suppress
from multiprocessing.util import get_temp_dir
from typing import Any

from celery.exceptions import WorkerLostError

from pymw_bridge.child.workdir import ensure_directory

log = logging.getLogger(__name__)

_RESTART_SIGNAL = signal.SIGUSR2


def watch(pool: Any) -> None:
    """Restart the Celery worker if a process in its prefork `pool` is killed.

    Call this from the main thread, after the pool has started.
    """
    processes = pool._pool

    def on_process_down(process: Any) -> None:
        if (process.exitcode or 0) < 0:
            log.warning("A worker process was killed; restarting the background worker")
            os.kill(os.getpid(), _RESTART_SIGNAL)

    # The main thread must call exec. Only then does the new program still exit when its parent
    # dies.
    signal.signal(
        _RESTART_SIGNAL, lambda *_: _restart([process.pid for process in processes._pool])
    )
    processes.on_process_down = on_process_down
    logging.getLogger("celery.worker.request").addFilter(_omit_traceback)


def unwatch(pool: Any) -> None:
    """Stop watching `pool`, whose processes are expected to exit while the worker shuts down."""
    pool._pool.on_process_down = None
    with suppress(OSError):  # The pool fails at its exit if `/tmp` has lost this folder.
        ensure_directory(get_temp_dir())


def _omit_traceback(record: logging.LogRecord) -> bool:
    """Log filter that drops the traceback for a killed process, as it shows only pool code."""
    if isinstance(record.args, tuple) and any(
        isinstance(one, WorkerLostError) for one in record.args
    ):
        record.exc_info = None
    return True


def _restart(children: Iterable[int | None]) -> None:
    for pid in children:
        if pid is not None:  # A process that is about to start has no PID yet.
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
    os.execv(sys.executable, [sys.executable, *sys.orig_argv[1:]])  # noqa: S606 - our own command
