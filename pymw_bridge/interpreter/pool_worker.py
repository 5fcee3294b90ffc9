"""Ties the lifetime of `multiprocessing` pool workers to their parent process.

A new worker imports this module while Ctrl-C can still interrupt it, so keep its imports few.
"""

from __future__ import annotations

import multiprocessing
import os
import signal
from threading import Thread
from typing import Any


def follow_parent() -> None:
    """Make a `multiprocessing` child ignore Ctrl-C and exit with its parent. Call it first."""
    # Ctrl-C reaches the whole process group, but the parent decides when its workers stop.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    Thread(target=_exit_with_parent, name="lifeline", daemon=True).start()


def run_worker(pipe: Any) -> None:
    """Call `follow_parent`, then receive a function through `pipe` and call it with that pipe.

    Receiving the function imports its modules, which can take seconds, so `follow_parent` runs
    first.
    """
    follow_parent()
    pipe.recv()(pipe)


def _exit_with_parent() -> None:
    """Exit when the parent dies. A killed parent would leave its workers waiting forever."""
    parent = multiprocessing.parent_process()
    if parent is not None:
        parent.join()
        os._exit(1)
